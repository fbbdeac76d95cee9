using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>What a plan depends on beside the fleet and the records.</summary>
/// <param name="Cluster">Id of this cluster.</param>
/// <param name="Name">The name whose records they are.</param>
/// <param name="Term">Term of the leader that plans.</param>
/// <param name="Deferred">What failed and waits for its next try: left out of the plan, and not counted on.</param>
/// <param name="NowUnixMs">The leader's clock.</param>
internal sealed record PlanContext(
    string Cluster, string Name, ulong Term, ImmutableHashSet<OperationSubject> Deferred, long NowUnixMs)
{
    /// <summary>How many servers the name may show: an answer of DNS with many more addresses does not fit into one datagram.</summary>
    public int MostPublished { get; init; } = ReconcilerOptions.UsualMostPublished;
}
