using System.Globalization;
using Raft.Jepsen.Checking;
using Raft.Jepsen.Histories;

namespace Raft.Jepsen.Reports;

/// <summary>Shows a finding in the order of time: the operations that prove it, and the faults and leaders around them.</summary>
internal static class FindingTimeline
{
    /// <summary>Faults and leaders are shown from this long before an operation until this long after it.</summary>
    private const long MarginNs = 3_000_000_000;

    public static string Write(Finding finding, History history, IReadOnlyList<LeaderSighting> sightings) =>
        Write(
            $"Timeline of {finding.Anomaly} on {finding.Key}: {finding.Message}",
            [.. finding.Operations.SelectMany(EventsOf)],
            history,
            sightings
        );

    public static string Write(
        string title,
        (long TimeNs, string Text)[] operations,
        History history,
        IReadOnlyList<LeaderSighting> sightings
    )
    {
        long end = operations.Select(static line => line.TimeNs).DefaultIfEmpty().Max();
        IEnumerable<string> lines = operations
            .SelectMany(line => Surroundings(line.TimeNs))
            .Where(line => line.TimeNs <= end)
            .Distinct()
            .Concat(operations)
            .OrderBy(static line => line.TimeNs)
            .Select(static line => string.Create(CultureInfo.InvariantCulture, $"{line.TimeNs / 1e9, 10:0.000} s  {line.Text}"));
        return string.Join('\n', lines.Prepend(title));

        IEnumerable<(long TimeNs, string Text)> Surroundings(long time) =>
            LeadersBetween(sightings, time, time + MarginNs).Concat(FaultsBetween(history, time - MarginNs, time + MarginNs));
    }

    public static IEnumerable<(long TimeNs, string Text)> EventsOf(HistoryOperation operation)
    {
        string client = $"process {operation.Process}";
        string request = OperationText.Request(operation.Request);
        yield return (operation.Invocation.TimeNs, $"{client} asks node {operation.Node}: {request}");
        if (operation.Completion is { } end)
        {
            yield return (end.TimeNs, $"{client} has the result: {request} {OperationText.End(operation)}");
        }
    }

    private static IEnumerable<(long TimeNs, string Text)> FaultsBetween(History history, long from, long to)
    {
        foreach (FaultSpan fault in FaultSpans.Of(history).Where(span => span.ToNs >= from && span.FromNs <= to))
        {
            string name = $"fault '{fault.Fault}' on node{(fault.Nodes.Count == 1 ? "" : "s")} {string.Join(", ", fault.Nodes)}";
            string? detail = history.Events.OfType<NemesisEvent>().First(start => start.TimeNs == fault.FromNs).Detail;
            yield return (fault.FromNs, detail is null ? $"{name} begins" : $"{name} begins ({detail})");
            yield return (fault.ToNs, $"{name} ends");
        }
    }

    /// <summary>The leader at the beginning, and each later one.</summary>
    private static IEnumerable<(long TimeNs, string Text)> LeadersBetween(IReadOnlyList<LeaderSighting> sightings, long from, long to)
    {
        LeaderSighting[] elected = [.. sightings.DistinctBy(static sighting => sighting.Term).Where(sighting => sighting.TimeNs <= to)];
        return elected
            .Skip(Array.FindLastIndex(elected, sighting => sighting.TimeNs <= from))
            .Select(static sighting => (sighting.TimeNs, $"node {sighting.Node} leads term {sighting.Term}"));
    }
}
