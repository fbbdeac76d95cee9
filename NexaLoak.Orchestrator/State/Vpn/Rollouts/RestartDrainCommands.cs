using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>Commands that drain a server for a planned restart of its engine. They never change an operator's drain.</summary>
internal static class RestartDrainCommands
{
    /// <summary>A server begins or ends its drain.</summary>
    public static Transition Drain(FleetData fleet, DrainForRestart drain, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is not { } node ? Transition.Refused(fleet, "The node is not registered.")
        : drain.IsOver ? Transition.Accepted(fleet with { RestartDrains = fleet.RestartDrains.Remove(node.Name) })
        : CanSpare(fleet, node) ? Transition.Accepted(fleet with { RestartDrains = fleet.RestartDrains.Add(node.Name) })
        : Transition.Refused(fleet, $"{node.Name} is not serving, or no other server can take its users.");

    // At most half of the serving servers are drained, and every country keeps one.
    private static bool CanSpare(FleetData fleet, FleetNode node)
    {
        HashSet<string> others =
        [
            .. from other in fleet.Nodes.Values
            where other != node && fleet.Server(other).TakesNewUsers
            where fleet.Published.ContainsKey(other.Address)
            select other.Name,
        ];
        return fleet.Server(node).Serves
            && others.Count > fleet.RestartDrains.Count(fleet.IsDrainedForRestart)
            && fleet
                .Pools.Pools.Values.Select(pool => FleetPools.ServersOf(fleet, pool))
                .All(servers => !servers.Contains(node) || servers.Any(server => others.Contains(server.Name)));
    }
}
