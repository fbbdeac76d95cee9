using Raft.Jepsen.Histories;

namespace Raft.Jepsen.Running;

/// <summary>How much a run has tested. A history without findings proves nothing if there were no faults or no results in it.</summary>
/// <param name="Reads">The reads that began before the faults ended.</param>
/// <param name="Writes">The writes that began before the faults ended.</param>
/// <param name="MissingFaults">The requested faults that never happened.</param>
internal sealed record RunCoverage(RunCoverage.Count Reads, RunCoverage.Count Writes, IReadOnlyList<string> MissingFaults)
{
    /// <summary>The fewest reads, and the fewest writes, that must succeed.</summary>
    public const int MinOk = 10;

    /// <summary>The <c>--request</c>s that never succeeded; <c>null</c> for a workload.</summary>
    public IReadOnlyList<string>? FailedRequests { get; init; }

    public static string[] MissingOf(IReadOnlyDictionary<string, int> strikes) =>
        [.. strikes.Where(static fault => fault.Value == 0).Select(static fault => fault.Key)];

    /// <param name="history">The run's history.</param>
    /// <param name="faultsEndedNs">When the faults ended. Later operations only show that the cluster has recovered.</param>
    /// <param name="strikes">How often each requested fault happened.</param>
    public static RunCoverage Of(History history, long faultsEndedNs, IReadOnlyDictionary<string, int> strikes)
    {
        ILookup<bool, HistoryOperation> byKind = history
            .Operations.Where(operation => operation.Invocation.TimeNs < faultsEndedNs)
            .ToLookup(static operation => operation.Request.Kind == RequestKind.Read);
        return new RunCoverage(Count.Of([.. byKind[true]]), Count.Of([.. byKind[false]]), MissingOf(strikes));
    }

    /// <summary>Why the run is inconclusive; empty if it has tested enough.</summary>
    public IEnumerable<string> FindGaps() =>
        MissingFaults
            .Select(static fault => $"Inconclusive: the fault '{fault}' never happened. Raise --time or --nodes, or leave the fault out.")
            .Concat(
                (FailedRequests ?? []).Select(static request =>
                    $"Inconclusive: '{request}' never succeeded. Correct that --request: requests.log has its responses."
                )
            )
            .Concat(Reads.FindGap("reads"))
            .Concat(Writes.FindGap("writes"));

    /// <summary>Operations of one kind.</summary>
    /// <param name="Ok">Those that succeeded.</param>
    /// <param name="Sent">All of them.</param>
    /// <param name="Required">How many must succeed: ten, and one percent.</param>
    internal sealed record Count(int Ok, int Sent, int Required)
    {
        public static Count Of(HistoryOperation[] operations) =>
            new(operations.Count(static each => each.Outcome == Outcome.Ok), operations.Length, Math.Max(MinOk, operations.Length / 100));

        public IEnumerable<string> FindGap(string kind) =>
            Ok >= Required
                ? []
                :
                [
                    $"Inconclusive: only {Ok} of {Sent} {kind} succeeded before the faults ended, and {Required} are required. "
                        + "Raise --time, or look for errors in the history and the nodes' logs.",
                ];
    }
}
