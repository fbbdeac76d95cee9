using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Membership;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Where a server's Raft port is.</summary>
internal static class RaftPlace
{
    /// <summary>As <c>address:port</c>, also for a server that has no vote now.</summary>
    public static string Of(FleetNode node, ClusterConfiguration members) =>
        members.Addresses.TryGetValue(new NodeId(node.RaftId), out string? address) ? new Uri(address).Authority
            : node.RaftAddress.Length > 0 ? node.Address + node.RaftAddress[node.RaftAddress.LastIndexOf(':')..]
            : string.Create(CultureInfo.InvariantCulture, $"{node.Address}:{UsualPort(members)}");

    /// <summary>The Raft port of the servers that vote: that of all others too.</summary>
    public static int UsualPort(ClusterConfiguration members) => new Uri(members.Addresses.Values.First()).Port;
}
