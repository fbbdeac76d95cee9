using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>Decides which servers can read the fleet's secrets.</summary>
internal static class KeyHolders
{
    /// <summary>Whether there are no secrets, or the state key is sealed for the seal key that the server last reported.</summary>
    public static bool CanRead(FleetData fleet, FleetNode node) =>
        fleet.Secrets.Secrets.IsEmpty || fleet.Secrets.Boxes.GetValueOrDefault(node.Name)?.SealKey == node.Profile.SealKey;

    /// <summary>The voters that could pass the key on as leaders. One that is leaving comes last, and a compromised one never.</summary>
    public static IEnumerable<FleetNode> Voters(FleetData fleet) =>
        from node in fleet.Nodes.Values
        where fleet.Membership.Votes(node) && CanRead(fleet, node) && !SeizedTraffic.IsSeized(fleet, node)
        orderby fleet.Server(node).IsLeaving
        select node;
}
