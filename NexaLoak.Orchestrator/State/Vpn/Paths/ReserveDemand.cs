namespace NexaLoak.Orchestrator.Fleet.Vpn.Paths;

/// <summary>The users who have moved to reserves, if they are so many that the other inbounds appear to be blocked.</summary>
/// <param name="Users">Their number by the reserve's tag, with each counted once per server; empty if they are too few.</param>
internal sealed record ReserveDemand(Dictionary<string, long> Users)
{
    // A few users choose a reserve themselves.
    private const int MinUsers = 3;

    /// <summary>Adds up the servers' reports. At least half of the active users must be on reserves.</summary>
    public static ReserveDemand In(FleetData fleet)
    {
        ServerPaths[] reports = [.. ReportsIn(fleet).Select(one => one.Value)];
        Dictionary<string, long> users = reports
            .SelectMany(report => report.ReserveUsers)
            .AggregateBy(reserve => reserve.Key, 0L, (sum, reserve) => sum + reserve.Value)
            .ToDictionary();
        (long moved, long active) = (users.Values.Sum(), reports.Sum(report => (long)report.Users));
        return new ReserveDemand(moved >= MinUsers && 2 * moved >= active ? users : []);
    }

    /// <summary>The current reports, by server.</summary>
    public static IEnumerable<KeyValuePair<string, ServerPaths>> ReportsIn(FleetData fleet) =>
        fleet.Paths.Where(one => fleet.FindServer(one.Key) is { IsLost: false });
}
