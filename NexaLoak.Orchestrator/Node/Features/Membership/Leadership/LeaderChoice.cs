using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Membership.Leadership;

/// <summary>
/// Chooses a better leader: a pure function. Leadership only moves to a voter that has shown that it can use more providers, so it stays
/// put when a provider is down for all or the fleet's token is wrong, and it cannot go round in a circle. It never moves to a voter
/// that cannot read the secrets, which would hand it back.
/// </summary>
internal static class LeaderChoice
{
    /// <summary>The voter that should lead; <c>null</c> if none is better.</summary>
    /// <param name="fleet">The state, with the followers' results.</param>
    /// <param name="failures">The providers that the leader cannot use.</param>
    /// <param name="providers">All providers.</param>
    /// <param name="followers">Raft IDs of the voters that could take over, the preferred one first.</param>
    public static FleetNode? Better(
        FleetData fleet,
        IReadOnlyCollection<string> failures,
        IReadOnlyCollection<string> providers,
        IEnumerable<ulong> followers
    ) =>
        (
            from node in followers.Select(fleet.NodeByRaftId).OfType<FleetNode>()
            where fleet.Server(node).CanLead
            where KeyHolders.CanRead(fleet, node)
            let usable = fleet.ProviderAccess.Of(node).Where(check => !check.IsFailure).Select(check => check.Provider)
            let cost = Cost(providers.Except(usable))
            where cost < Cost(failures)
            orderby cost
            select node
        ).FirstOrDefault();

    // DNS outweighs all clouds: without it users are sent to dead servers, and no new server gets any.
    private static int Cost(IEnumerable<string> failures) =>
        failures.Sum(provider => provider == ProviderCheck.Dns ? ProviderAccess.MaxChecks : 1);
}
