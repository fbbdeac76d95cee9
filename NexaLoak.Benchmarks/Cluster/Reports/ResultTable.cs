using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>Prints the details of each row as medians. CPU time, syncs and messages are per operation.</summary>
internal static class ResultTable
{
    public static void Print(IReadOnlyList<ISystem> systems, IReadOnlyList<Comparison> rows)
    {
        Console.WriteLine();
        foreach (ISystem system in systems.Where(system => rows.Any(row => system.Has(row.Row))))
        {
            Console.WriteLine($"{system.Name,-13} {system.Promise}");
        }

        foreach (Comparison row in rows.Where(static row => !row.Row.IsFootprint))
        {
            Console.WriteLine($"\n{row.Row}");
            PrintLine("", "our speed / theirs", "per second", "p50 ms", "p99 ms", "CPU µs", "syncs", "messages", "snapshots", "repeated");
            foreach (string system in row.Systems)
            {
                Sample[] samples = row.SamplesOf(system);
                PrintLine(
                    system,
                    row.Lead(OwnSystem.Name, system)?.ToString("0.00") ?? "–",
                    Median(samples, static sample => sample.Rate, "0"),
                    Median(samples, static sample => sample.P50 / 1000, "0.000"),
                    Median(samples, static sample => sample.P99 / 1000, "0.00"),
                    Median(samples, static sample => sample.Processor, "0.0"),
                    Median(samples, static sample => sample.Syncs, "0.000"),
                    Median(samples, static sample => sample.Messages, "0.000"),
                    Median(samples, static sample => sample.Snapshots, "0"),
                    $"{samples.Sum(static sample => sample.Repeated)}");
            }
        }
    }

    private static void PrintLine(string system, string lead, params string[] cells) =>
        Console.WriteLine($"  {system,-13}{lead,22}{string.Concat(cells.Select(static cell => cell.PadLeft(11)))}");

    private static string Median(Sample[] samples, Func<Sample, double> figure, string format)
    {
        double median = Spread.Of(samples.Select(figure)).Median;
        return double.IsNaN(median) ? "–" : median.ToString(format, CultureInfo.InvariantCulture);
    }
}
