using Raft.Core.Node.Rules;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Running.Requests;

namespace Raft.Jepsen.Reports;

/// <summary>Shows what led up to a broken rule: the writes that were under way or had just been sent, and the faults around them.</summary>
internal static class ViolationTimeline
{
    private const int LatestWrites = 8;

    /// <param name="violation">What a node reported.</param>
    /// <param name="foundNs">When it did so.</param>
    /// <param name="history">The faults, and the operations of a workload.</param>
    /// <param name="requests">The requests to the program's own endpoints.</param>
    /// <param name="sightings">The leaders.</param>
    public static string Write(
        ViolationReport violation,
        long foundNs,
        History history,
        IReadOnlyList<SentRequest> requests,
        IReadOnlyList<LeaderSighting> sightings
    )
    {
        (long TimeNs, string Text)[][] writes =
        [
            .. history
                .Operations.Where(static operation => operation.Request.Kind != RequestKind.Read)
                .Select(static operation => FindingTimeline.EventsOf(operation).ToArray())
                .Concat(requests.Where(static request => !request.Template.IsRead).Select(EventsOf))
                .Where(events => events[0].TimeNs <= foundNs),
        ];
        IEnumerable<(long, string)> shown = writes
            .Where((events, position) => position >= writes.Length - LatestWrites || events[^1].TimeNs >= foundNs)
            .SelectMany(static events => events);
        return FindingTimeline.Write(
            $"Timeline of log index {violation.Index}: {violation.Text.Split('\n')[0]}",
            [.. shown, (foundNs, $"node {violation.Node} has found it at log index {violation.Index}")],
            history,
            sightings
        );
    }

    private static (long TimeNs, string Text)[] EventsOf(SentRequest request) =>
        [
            (request.SentNs, $"process {request.Client} asks node {request.Node}: {request.Text}"),
            (request.EndedNs, $"process {request.Client} has the result: {request.Text} -> {request.Result}"),
        ];
}
