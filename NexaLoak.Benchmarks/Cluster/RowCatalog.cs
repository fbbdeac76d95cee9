using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>The groups of rows that <c>--rows</c> selects.</summary>
internal static class RowCatalog
{
    public static string[] Names { get; } = ["writes", "reads", "leases", "service", "latency", "links", "failover"];

    /// <summary>The groups in the published results. No peer is measured with leases.</summary>
    public static string[] Published { get; } = [.. Names.Except(["leases"])];

    /// <summary>A full run measures single writes with the first payload only, because the size hardly affects them.</summary>
    public static Row[] Select(IEnumerable<string> groups, int[] payloads, int[] inFlight, int[] processes, bool isFullRun)
    {
        int readers = inFlight.Order().ElementAt(inFlight.Length / 2);
        return [.. groups.SelectMany(RowsOf).Distinct().OrderBy(static row => row.Kind)];

        IEnumerable<Row> RowsOf(string group) =>
            group switch
            {
                "writes" => from count in processes
                from bytes in payloads
                from clients in inFlight
                where clients > 1 || bytes == payloads[0] || !isFullRun
                select new Row(RowKind.Write, count, bytes, clients),
                "reads" => processes.Select(count => new Row(RowKind.Read, count, InFlight: readers)),
                "leases" => processes.Select(count => new Row(RowKind.LeaseRead, count, InFlight: readers)),
                "service" => [new(RowKind.Service, Payload: 16, InFlight: 64)],
                // The rate derives from the maximum throughput.
                "latency" => [new(RowKind.Write, 3, payloads[0], inFlight.Max()), new(RowKind.FixedRate, 3, payloads[0])],
                "links" =>
                [
                    new(RowKind.DelayedWrite, 3, 1024, 1024, RoundTrip: 2),
                    new(RowKind.DelayedWrite, 3, 1024, 1024, RoundTrip: 50),
                ],
                _ => [new(RowKind.FailOver), new(RowKind.SilentFailOver)],
            };
    }
}
