using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>Each measurement as a line of comma-separated values. What was not measured is empty.</summary>
internal static class SampleFile
{
    public const string Head =
        "system,kind,processes,payload_bytes,in_flight,round,per_second,p50_us,p99_us,processor_us,syncs,messages,repeated,"
        + "snapshots,round_trip_ms,keys,fixed_rate,has_snapshots,peak_memory_bytes";

    public static string Line(Sample sample)
    {
        Row row = sample.Row;
        double[] values =
        [
            row.Processes, row.Payload, row.InFlight, sample.Round, sample.Rate, sample.P50, sample.P99, sample.Processor,
            sample.Syncs, sample.Messages, sample.Repeated, sample.Snapshots, row.RoundTrip,
            row.Keys, row.Rate, row.HasSnapshots ? 1 : 0, sample.PeakMemory,
        ];
        return string.Join(',', [sample.System, row.Kind.ToString(), .. values.Select(Format)]);
    }

    private static string Format(double value) => double.IsNaN(value) ? "" : value.ToString("0.###", CultureInfo.InvariantCulture);
}
