using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>Users who were sent to a server that has not told of them yet. They are counted as they come and go: a thousand may ask at once.</summary>
internal sealed record Reservations
{
    // By then those are left out who never came.
    private const long SweepMs = 5_000;

    /// <summary>Nobody.</summary>
    public static Reservations None { get; } = new();

    /// <summary>Where each was sent, by number of the user.</summary>
    public ImmutableSortedDictionary<ulong, Reservation> Users { get; private init; } = ImmutableSortedDictionary<ulong, Reservation>.Empty;

    /// <summary>When those were left out last who never came, in milliseconds since 1970-01-01 UTC.</summary>
    public long SweptUnixMs { get; private init; }

    private ImmutableSortedDictionary<string, int> Counts { get; init; } = ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);

    /// <summary>Those of a snapshot.</summary>
    public static Reservations From(IEnumerable<KeyValuePair<ulong, Reservation>> users, long sweptUnixMs) => None.Of(None.Users.AddRange(users), sweptUnixMs);

    /// <summary>How many are awaited at a server.</summary>
    public int At(string server, long nowUnixMs) =>
        IsSwept(nowUnixMs) ? Counts.GetValueOrDefault(server) : Users.Values.Count(one => one.Server == server && one.IsAwaited(nowUnixMs));

    /// <summary>The same without those who never came, when it is time.</summary>
    public Reservations Sweep(long nowUnixMs) => IsSwept(nowUnixMs) ? this : Of(Users.RemoveRange(Users.Where(one => !one.Value.IsAwaited(nowUnixMs)).Select(one => one.Key)), nowUnixMs);

    /// <summary>The same after a user was sent to a server.</summary>
    public Reservations With(ulong user, string server, long nowUnixMs)
    {
        Reservations others = Without(user);
        return others.Users.Count >= FleetLimits.Reservations ? others : others with
        {
            Users = others.Users.Add(user, new Reservation(server, nowUnixMs)),
            Counts = others.Counts.SetItem(server, others.Counts.GetValueOrDefault(server) + 1),
        };
    }

    /// <summary>The same after a user has come, or asks for another server.</summary>
    public Reservations Without(ulong user) => !Users.TryGetValue(user, out Reservation? known) ? this : this with
    {
        Users = Users.Remove(user),
        Counts = Counts[known.Server] == 1 ? Counts.Remove(known.Server) : Counts.SetItem(known.Server, Counts[known.Server] - 1),
    };

    /// <summary>The same after a server has left.</summary>
    public Reservations Without(string server) => Counts.ContainsKey(server) ? Of(Users.RemoveRange(Users.Where(one => one.Value.Server == server).Select(one => one.Key)), SweptUnixMs) : this;

    private bool IsSwept(long nowUnixMs) => Math.Abs(nowUnixMs - SweptUnixMs) < SweepMs;

    private Reservations Of(ImmutableSortedDictionary<ulong, Reservation> users, long sweptUnixMs) =>
        this with { Users = users, SweptUnixMs = sweptUnixMs, Counts = users.Values.CountBy(one => one.Server).ToImmutableSortedDictionary(StringComparer.Ordinal) };
}
