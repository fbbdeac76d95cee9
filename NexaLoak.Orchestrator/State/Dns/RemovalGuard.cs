using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>
/// The guard against removing too much from DNS: any number of addresses may leave, as long as one remains that is known to work.
/// </summary>
internal static class RemovalGuard
{
    /// <summary>Why banned servers stay in DNS. The finding for their ban says so, and has the remedy.</summary>
    public const string KeepsBanned = "Removing the banned servers would leave no working address in DNS.";

    /// <summary>Whether one of the remaining servers is known to work.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="remaining">The servers that users would be left with.</param>
    /// <param name="network">A network that must reach the server; <c>null</c> if the fleet's own health checks are enough.</param>
    public static bool IsSatisfied(FleetData fleet, IEnumerable<FleetNode> remaining, NetworkDiagnosis? network = null) =>
        remaining.Any(node =>
            fleet.Server(node) is { HasPublicAddress: true, AcceptsUsers: true, OutOfServiceReason: UnassignReason.Unspecified }
            && (network is null || Reaches(network, node))
        );

    // Users' connections yield results only for failing servers, and only while another server works.
    private static bool Reaches(NetworkDiagnosis network, FleetNode node) =>
        network.Servers.TryGetValue(node.Name, out NetworkDiagnosis.Result? result)
            ? result.Cause == BlockCause.None
            : network.Observers.All(observer => observer.Source == Observer.Connections);
}
