using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Chooses the one voter that tests a server's spare addresses and reserve ports.</summary>
internal static class OutsideTester
{
    /// <summary>The leader tests a server, or else another voter: a server reaches its own address even if nobody else does.</summary>
    public static FleetNode? Of(FleetData fleet, FleetNode server, ulong leader) =>
        fleet
            .Nodes.Values.Where(node => fleet.Membership.Votes(node) && fleet.Server(node).IsConnected)
            .MinBy(node => (node.Name == server.Name, node.RaftId != leader));
}
