using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>The groups of rows that <c>--rows</c> selects.</summary>
internal static class RowCatalog
{
    public static string[] Names { get; } =
    ["writes", "typed", "reads", "leases", "service", "typed-service", "latency", "links", "failover", "large-values", "many-keys", "idle"];

    /// <summary>The groups in the published results. No peer is measured with leases.</summary>
    public static string[] Published { get; } = [.. Names.Except(["leases"])];

    /// <summary>The row that typed writes are compared with.</summary>
    public static Row RawWrites { get; } = new(RowKind.Write, Payload: 16, InFlight: 64);

    /// <summary>A full run measures single writes with the first payload only, because the size hardly affects them.</summary>
    /// <remarks>A quick run gives the single nodes a hundredth of their keys.</remarks>
    public static Row[] Select(
        IEnumerable<string> groups,
        int[] payloads,
        int[] inFlight,
        int[] processes,
        int[] keys,
        int[] rates,
        bool isFullRun,
        bool isQuickRun
    )
    {
        int readers = inFlight.Order().ElementAt(inFlight.Length / 2);
        int scale = isQuickRun ? 100 : 1;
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
                "typed" => [RawWrites, .. keys.Select(static count => RawWrites with { Kind = RowKind.TypedWrite, Keys = count })],
                "service" => [RawWrites with { Kind = RowKind.Service, Keys = 1 }],
                "typed-service" => keys.Select(static count => RawWrites with { Kind = RowKind.TypedService, Keys = count }),
                "latency" =>
                [
                    .. rates.Select(rate => new Row(RowKind.FixedRate, 3, payloads[0], Rate: rate)),
                    new(RowKind.FixedRate, 3, payloads[0], Rate: rates.Max()) { HasSnapshots = false },
                ],
                "links" =>
                [
                    new(RowKind.DelayedWrite, 3, 1024, 1024, RoundTrip: 2),
                    new(RowKind.DelayedWrite, 3, 1024, 1024, RoundTrip: 50),
                ],
                "large-values" => [new(RowKind.PeakMemory, Payload: 4_000) { Keys = 250_000 / scale }],
                "many-keys" => [new(RowKind.PeakMemory, Payload: Write.TextLength) { Keys = 10_000_000 / scale }],
                "idle" => [new(RowKind.Idle, Payload: Write.TextLength) { Keys = 1_000_000 / scale }],
                _ => [new(RowKind.FailOver), new(RowKind.SilentFailOver)],
            };
    }
}
