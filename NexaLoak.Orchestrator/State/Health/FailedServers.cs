using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Finds the servers that are alive, but fail their checks in a way that a new server would fix.</summary>
internal static class FailedServers
{
    /// <summary>Since when such a server has been down; 0 for any other server.</summary>
    public static long Since(FleetData fleet, FleetNode node) =>
        fleet.ChecksOf(node.Name).Fault is { Stage: not (CheckStage.Users or CheckStage.Certificate) } fault
        && !PathChecks.Concern(fault)
        && fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true, IsStopped: false } verdict
        && IsException(fleet)
            ? verdict.SinceUnixMs
            : 0;

    // A fault that most servers have comes from the fleet's settings, and a new server would have it too.
    private static bool IsException(FleetData fleet) =>
        fleet.Nodes.Values.Count(node => fleet.Server(node).Works)
        >= fleet.Nodes.Values.Count(node => !fleet.Server(node).HasCrashed && fleet.ChecksOf(node.Name).Fault is not null);
}
