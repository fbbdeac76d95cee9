using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>The memory and CPU time of each system, and ours as a multiple of each other's, round by round.</summary>
internal static class FootprintTable
{
    public static string Write(IReadOnlyList<Comparison> comparisons)
    {
        Comparison[] rows = [.. comparisons.Where(static row => row.Row.IsFootprint)];
        string[] systems = [.. rows.SelectMany(static row => row.Systems).Distinct()];
        string[] others = [.. systems.Except([OwnSystem.Name])];
        string[] head = ["one node", .. systems, .. others.Select(static other => $"relative to {other}")];
        return rows is [] ? "" : MarkdownTable.Write(head, rows.Select(Cells));

        string[] Cells(Comparison row) =>
            [
                row.Row.ToString(),
                .. systems.Select(system => row.Systems.Contains(system) ? Format(row.Row.Kind, row.Value(system)) : "–"),
                // Less is better, so another system's lead is our cost divided by its own.
                .. others.Select(other => row.Lead(other, OwnSystem.Name)?.ToString("0.00") ?? "–"),
            ];
    }

    private static string Format(RowKind kind, Spread value) =>
        kind switch
        {
            RowKind.PeakMemory => $"{value.ToString("#,0", unit: 1 << 20)} MiB",
            RowKind.Restart => $"{value.ToString("0.0", unit: TimeSpan.MicrosecondsPerSecond)} s",
            _ => $"{value.ToString("0.00", unit: TimeSpan.MicrosecondsPerSecond / 100)} % of a core",
        };
}
