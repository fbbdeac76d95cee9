using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>Compares each size of the typed state with the raw state machine, and with the next smaller size, round by round.</summary>
internal static class TypedTable
{
    public static string Write(IReadOnlyList<Comparison> rows)
    {
        Comparison? raw = rows.FirstOrDefault(static row => row.Row == RowCatalog.RawWrites);
        Comparison[] typed = [.. rows.Where(static row => row.Row.Kind == RowKind.TypedWrite)];
        string[] head = ["keys", "writes", "relative to raw", "relative to the row above", "p99", "relative to the row above", "memory"];
        return typed is []
            ? ""
            : "\n" + MarkdownTable.Write(head, typed.Select((row, i) => Cells(row, raw, typed.ElementAtOrDefault(i - 1))));
    }

    private static string[] Cells(Comparison row, Comparison? raw, Comparison? smaller)
    {
        return
        [
            $"{row.Row.Keys:N0}",
            row.Format(OwnSystem.Name),
            Ratio(raw, static sample => sample.Rate),
            Ratio(smaller, static sample => sample.Rate),
            $"{Median(static sample => sample.P99) / 1000:0.0} ms",
            Ratio(smaller, static sample => sample.P99),
            $"{Median(static sample => sample.PeakMemory) / (1 << 20):N0} MiB",
        ];

        double Median(Func<Sample, double> figure) => Spread.Of(row.SamplesOf(OwnSystem.Name).Select(figure)).Median;

        string Ratio(Comparison? other, Func<Sample, double> figure) =>
            row.RelativeTo(other, OwnSystem.Name, figure)?.ToString("0.00") ?? "–";
    }
}
