using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>How the servers are reached from one network.</summary>
/// <param name="Observer">Who looked; unique among all observers.</param>
/// <param name="Network">The network, such as <c>AS64501</c>.</param>
/// <param name="Country">Its country; empty when that is not known.</param>
/// <param name="Sights">What was found, one for each server.</param>
internal sealed record ReachRound(string Observer, string Network, string Country, IReadOnlyList<ReachSight> Sights)
{
    /// <summary>Whether it names only servers of which there is something to say, and the network reaches others.</summary>
    public bool IsPartial { get; init; }
}
