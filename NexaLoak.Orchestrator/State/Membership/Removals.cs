using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Decides when a scheduled removal takes place, and until when it can be canceled. A command handler reads these rules.</summary>
internal static class Removals
{
    public static bool IsDue(FleetData fleet, FleetNode node, long nowUnixMs) =>
        fleet.Server(node).LeavesAt <= nowUnixMs && !IsPaused(fleet, node);

    public static bool CanCancel(FleetData fleet, FleetNode node, long nowUnixMs) =>
        IsReversible(fleet, node) && !IsDue(fleet, node, nowUnixMs);

    /// <summary>The removal waits, because the server's users have nowhere to go.</summary>
    public static bool IsPaused(FleetData fleet, FleetNode node) => IsReversible(fleet, node) && IsLastResort(fleet, node);

    /// <summary>No server in service is open to users, and this one would be if it were not drained.</summary>
    public static bool IsLastResort(FleetData fleet, FleetNode node)
    {
        IEnumerable<ServerView> servers = fleet.Nodes.Values.Select(other => fleet.Server(other));
        return fleet.Server(node).IsDrained
            && fleet.Server(node with { DrainedUnixMs = 0 }) is { Serves: true, HasPublicAddress: true, IsConnected: true }
            && !(servers.Any(server => server.Works) && servers.Any(server => server.AcceptsUsers && server.HasPublicAddress));
    }

    // A removal without a waiting time is final.
    private static bool IsReversible(FleetData fleet, FleetNode node) =>
        fleet.Server(node).LeavesAt > fleet.Server(node).DrainedSince
        && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.UndrainNode)
        && !SeizedTraffic.IsSeized(fleet, node)
        && fleet.Machines.Of(node.Name) is not { Stage: MachineStage.Deleting or MachineStage.Gone };
}
