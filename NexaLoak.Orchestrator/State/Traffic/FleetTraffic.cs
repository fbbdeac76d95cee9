using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>What has passed through the fleet in the past thirty days, and what befell its servers: the same figures whoever is asked.</summary>
internal sealed record FleetTraffic
{
    private const string Gone = "";

    // How many users were last seen at each time. All users of one report share a time.
    private readonly PagedMap<long, int> _seen = new();

    /// <summary>Before the first report.</summary>
    public static FleetTraffic None { get; } = new();

    /// <summary>The servers by name. All that have left are one, without a name.</summary>
    public ImmutableSortedDictionary<string, ServerTraffic> Servers { get; init; } = ImmutableSortedDictionary.Create<string, ServerTraffic>(StringComparer.Ordinal);

    /// <summary>The users by number.</summary>
    public PagedMap<ulong, UserTraffic> Users
    {
        get;
        init => (_seen, field) = (value.IsEmpty ? new() : CountSeen(_seen, value.ChangesSince(field)), value);
    } = new(digestOf: (user, traffic) => traffic.DigestAs(user));

    /// <summary>The users as a snapshot holds them.</summary>
    public IEnumerable<UserTrafficRecord> UserRecords => Users.Select(user => user.Value.ToRecord(user.Key));

    /// <summary>Crashes of servers by day.</summary>
    public History Crashes { get; init; } = History.None;

    /// <summary>Bans of servers by day.</summary>
    public History Bans { get; init; } = History.None;

    /// <summary>How many users had traffic.</summary>
    public UserActivity Activity { get; init; } = UserActivity.None;

    /// <summary>
    /// Whether the rules are active that guard the counts against wrong clocks, lost reports and compromised servers. Until they are,
    /// commands must have the effect that they have in earlier versions.
    /// </summary>
    public static bool IsGuarded(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.CorrectTimes);

    /// <summary>How many users are online.</summary>
    public int CountOnline(long nowUnixMs) => CountActive(nowUnixMs - UserTraffic.OnlineMs, nowUnixMs);

    /// <summary>How many users have had traffic after a time.</summary>
    public int CountActive(long afterUnixMs, long nowUnixMs) =>
        _seen.From(afterUnixMs + 1).TakeWhile(seen => seen.Key < nowUnixMs + UserTraffic.OnlineMs).Sum(seen => seen.Value);

    /// <summary>What a server gets to know that does not vote: which of its reports have counted.</summary>
    public FleetTraffic OnlyMark(string server) => Servers.GetValueOrDefault(server) is { } own
        ? None with { Servers = None.Servers.Add(server, ServerTraffic.None with { Epoch = own.Epoch, Number = own.Number }) }
        : None;

    /// <summary>The same after a server has left. What has passed through it goes on to count.</summary>
    public FleetTraffic Without(string server, long nowUnixMs, bool isGuarded)
    {
        if (!Servers.TryGetValue(server, out ServerTraffic? leaving))
        {
            return this;
        }

        ServerTraffic gone = Servers.GetValueOrDefault(Gone, ServerTraffic.None);
        gone = gone with { Up = Sum(gone.Up, leaving.Up), Down = Sum(gone.Down, leaving.Down) };
        return this with { Servers = Servers.Remove(server).SetItem(Gone, gone) };

        History Sum(History first, History second) => isGuarded
            ? first.Merge(second, nowUnixMs / TimeSpan.MillisecondsPerHour, ServerTraffic.Hours)
            : first.Add(second, ServerTraffic.Hours);
    }

    /// <summary>A server has crashed, or was banned.</summary>
    public FleetTraffic With(IncidentKind kind, long timeUnixMs, bool isGuarded)
    {
        long day = timeUnixMs / TimeSpan.MillisecondsPerDay;
        return kind switch
        {
            IncidentKind.Crashed => this with { Crashes = Count(Crashes) },
            IncidentKind.Banned => this with { Bans = Count(Bans) },
            _ => this,
        };

        History Count(History history) =>
            isGuarded ? history.Record(day, 1, day, UserTraffic.MostDays) : history.Add(day, 1, UserTraffic.MostDays);
    }

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public TrafficRecord? ToRecord() => Servers.IsEmpty && Users.IsEmpty && Crashes == History.None && Bans == History.None ? null : new TrafficRecord
    {
        Servers = { Servers.Select(server => server.Value.ToRecord(server.Key)) },
        Users = { UserRecords },
        Crashes = Crashes.ToRecord(),
        Bans = Bans.ToRecord(),
        ActiveHours = Activity.Hours.ToRecord(),
        ActiveDays = Activity.Days.ToRecord(),
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetTraffic From(TrafficRecord? record) => record is null ? None : new FleetTraffic
    {
        Servers = None.Servers.AddRange(record.Servers.Select(server => KeyValuePair.Create(server.Node, ServerTraffic.From(server)))),
        Users = None.Users.AddRange(record.Users.Select(user => KeyValuePair.Create(user.User, UserTraffic.From(user)))),
        Crashes = History.From(record.Crashes),
        Bans = History.From(record.Bans),
        Activity = UserActivity.From(record),
    };

    private static PagedMap<long, int> CountSeen(PagedMap<long, int> seen, IEnumerable<(ulong, UserTraffic?, UserTraffic?)> changes)
    {
        Dictionary<long, int> counts = [];
        foreach ((_, UserTraffic? before, UserTraffic? after) in changes)
        {
            Add(before, -1);
            Add(after, 1);
        }

        return seen.SetItems(counts).RemoveRange(counts.Where(count => count.Value == 0).Select(count => count.Key));

        void Add(UserTraffic? user, int change)
        {
            if (user is { SeenUnixMs: not 0 and var time })
            {
                counts[time] = change + (counts.TryGetValue(time, out int count) ? count : seen.GetValueOrDefault(time));
            }
        }
    }
}
