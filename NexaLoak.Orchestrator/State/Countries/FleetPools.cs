using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>The countries that have a name of their own, and who was sent to which server lately.</summary>
internal sealed record FleetPools
{
    /// <summary>How long a user is awaited who was sent to a server: longer than that takes to tell of him.</summary>
    public const long AwaitedMs = 60_000;

    /// <summary>Before the first one.</summary>
    public static FleetPools None { get; } = new();

    /// <summary>The pools by country. The one without a country is the fleet as a whole.</summary>
    public ImmutableSortedDictionary<string, Pool> Pools { get; init; } = ImmutableSortedDictionary.Create<string, Pool>(StringComparer.Ordinal);

    /// <summary>Users who were sent to a server that has not told of them yet.</summary>
    public Reservations Reserved { get; init; } = Reservations.None;

    /// <summary>How often a server was chosen.</summary>
    public ulong Turns { get; init; }

    /// <summary>By what the servers of a country are ranked; without a word for it, those of the fleet as a whole.</summary>
    public Strategy StrategyOf(string country) =>
        Pools.GetValueOrDefault(country) is { Strategy: not Strategy.Unspecified } pool ? pool.Strategy : Pools.GetValueOrDefault("")?.Strategy ?? Strategy.Unspecified;

    /// <summary>The country that a domain name shows; <c>null</c> for a name of the fleet as a whole.</summary>
    public Pool? Named(string name) => name.Length == 0 ? null : Pools.Values.FirstOrDefault(pool => pool.Name == name);

    /// <summary>The same after a user was sent to a server.</summary>
    public FleetPools Reserve(ulong user, string server, long nowUnixMs) => this with { Turns = Turns + 1, Reserved = Reserved.With(user, server, nowUnixMs) };

    /// <summary>The same after a server has told who is there: from now on it counts them itself.</summary>
    public FleetPools Arrived(string server, IEnumerable<ulong> users) => Reserved.Users.IsEmpty ? this
        : this with { Reserved = users.Where(user => Reserved.Users.GetValueOrDefault(user)?.Server == server).Aggregate(Reserved, (awaited, user) => awaited.Without(user)) };

    /// <summary>The same after a server has left.</summary>
    public FleetPools Without(string server) => this with { Reserved = Reserved.Without(server) };

    /// <summary>What there is of a fleet for whoever looks at one of its names: only the servers that the name is to show.</summary>
    public static FleetData Behind(FleetData fleet, string name) =>
        name.Length > 0 && name == fleet.Names.Admin ? fleet.BehindAdminName()
        : fleet.Pools.Named(name) is not { } pool ? fleet : fleet with
    {
        Nodes = FleetData.Empty.Nodes.AddRange(ServersOf(fleet, pool).Select(node => KeyValuePair.Create(node.Name, node))),

        // Banned in one country is not banned in the next.
        Bans = pool.IsForUsers ? fleet.Bans with { Bans = FleetBans.None.Bans } : fleet.Bans,
    };

    /// <summary>The servers that a country's name is to show as long as they serve.</summary>
    public static IEnumerable<FleetNode> ServersOf(FleetData fleet, Pool pool) =>
        fleet.Nodes.Values.Where(node => pool.IsForUsers ? IsReached(fleet, node, pool.Country) : IsIn(fleet, node, pool.Country));

    /// <summary>Whether a server is an exit in a country; all are in the one without a code.</summary>
    public static bool IsIn(FleetData fleet, FleetNode node, string country) =>
        fleet.Server(node).RunsEngine && (country.Length == 0 || (FleetVersion.IsActive(fleet, 6)
            ? CountryCodes.IsSameCountry(node.Profile.Country, country)
            : CountryCodes.Of(node.Profile.Country) == country));

    // As far as anybody there has looked. What an operator says himself counts everywhere.
    private static bool IsReached(FleetData fleet, FleetNode node, string country) => fleet.Bans.Between("", country.ToUpperInvariant(), node) switch
    {
        ReachClass.Ok => true,
        ReachClass.Unknown => fleet.Bans.Of(node) is not { IsConfirmed: true },
        _ => false,
    };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public PoolsRecord? ToRecord() => Pools.IsEmpty && Turns == 0 ? null : new PoolsRecord
    {
        Pools = { Pools.Values.Select(pool => pool.ToRecord()) },
        Reservations = { Reserved.Users.Select(one => new ReservationRecord { User = one.Key, Node = one.Value.Server, UnixMs = one.Value.UnixMs }) },
        Turns = Turns,
        SweptUnixMs = Reserved.SweptUnixMs,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetPools From(PoolsRecord? record) => record is null ? None : new FleetPools
    {
        Pools = None.Pools.AddRange(record.Pools.Select(pool => KeyValuePair.Create(pool.Country, Pool.From(pool)))),
        Reserved = Reservations.From(record.Reservations.Select(one => KeyValuePair.Create(one.User, new Reservation(one.Node, one.UnixMs))), record.SweptUnixMs),
        Turns = record.Turns,
    };
}
