using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>The results as a table for people: medians, and the least and the most of the rounds in brackets.</summary>
internal static class ResultTable
{
    private const double Milli = 1_000;

    public static void Print(IReadOnlyList<ISystem> systems, IReadOnlyList<Figure> figures)
    {
        Console.WriteLine();
        foreach (ISystem system in systems)
        {
            Console.WriteLine($"{system.Name,-10} {system.Promise}");
        }

        foreach (IGrouping<Row, Figure> row in figures.GroupBy(static figure => figure.Row))
        {
            Console.WriteLine();
            Console.WriteLine(row.Key);
            Console.WriteLine(row.Key.IsSingle
                ? $"  {"",-10} {"ms",24} {"beside ours",18}"
                : $"  {"",-10} {"a second",24} {"beside ours",18} {"p50 ms",7} {"p99 ms",7} {"CPU µs",7} {"syncs",6} {"messages",8}  the slowest 1 % end");
            foreach (Figure figure in row)
            {
                Console.WriteLine($"  {figure.System,-10} {(row.Key.IsSingle ? Single(figure) : Load(figure))}");
            }
        }
    }

    private static string Single(Figure figure) => $"{figure.Value.ToString("0", Milli),24} {figure.Ratio.ToString("0.00"),18}";

    private static string Load(Figure figure)
    {
        string beat = figure.Beat is { } seen ? $"  {Text(seen.Share, "0 %"),5} within 10 ms from {Text(seen.At, "0")} of each 100" : "";
        string repeated = figure.Repeated > 0 ? $"  {figure.Repeated} runs repeated, because it lost its leader" : "";
        return $"{figure.Value.ToString("0"),24} {figure.Ratio.ToString("0.00"),18} {Text(figure.P50 / Milli, "0.00"),7} {Text(figure.P99 / Milli, "0.00"),7} "
            + $"{Text(figure.Processor, "0.0"),7} {Text(figure.Syncs, "0.00"),6} {Text(figure.Messages, "0.00"),8}{beat}{repeated}";
    }

    private static string Text(double value, string format) => double.IsNaN(value) ? "–" : value.ToString(format, CultureInfo.InvariantCulture);
}
