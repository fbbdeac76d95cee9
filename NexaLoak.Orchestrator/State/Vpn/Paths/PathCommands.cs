using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Paths;

/// <summary>The reports about reserves.</summary>
internal static class PathCommands
{
    /// <summary>Further ports of a config are not tested, and further reserves are not counted.</summary>
    public const int MaxReserves = 16;

    private const int MaxNameLength = 64;

    /// <summary>A voter has tested a server's ports.</summary>
    public static Transition Report(FleetData fleet, ReportClosedPorts report) =>
        fleet.Nodes.ContainsKey(report.Server) && AreValid([.. report.Ports])
            ? Set(fleet, report.Server, fleet.PathsOf(report.Server).WithClosed(report.Ports))
            : Transition.Refused(fleet, "The server is not registered, or the list of ports is too long.");

    /// <summary>A server has counted its users.</summary>
    public static Transition Report(FleetData fleet, ReportPathUse report, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is { } node
        && AreValid([.. report.Reserves.Select(reserve => reserve.Inbound)])
        && report.Reserves.Sum(reserve => (long)reserve.Users) <= report.Users
        && report.Users <= fleet.Users.ByNumber.Count
            ? Set(fleet, node.Name, UserLoss.Track(fleet.PathsOf(node.Name), report.Users, origin.TimeUnixMs).WithUse(report))
            : Transition.Refused(fleet, "The node is not registered, or its counts of users are impossible.");

    private static bool AreValid(string[] names) =>
        names.Length <= MaxReserves && names.All(name => name.Length <= MaxNameLength && FleetRules.IsText(name));

    private static Transition Set(FleetData fleet, string server, ServerPaths paths) =>
        Transition.Accepted(fleet with { Paths = fleet.Paths.SetItem(server, paths) });
}
