using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Peers;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>The medians as a table for the manual, with a column for each system.</summary>
internal static class MarkdownTable
{
    public static string Write(IReadOnlyList<Comparison> rows)
    {
        string[] systems = [.. rows.SelectMany(static row => row.Systems).Distinct()];
        return Line(["row", .. systems, "speed relative to the best peer"])
            + Line(Enumerable.Repeat("---", systems.Length + 2))
            + string.Concat(rows.Select(row => Line([row.Row.ToString(), .. systems.Select(row.Format), Lead(row)])));
    }

    private static string Lead(Comparison row) => row.Lead(OwnSystem.Name, PeerCatalog.Names)?.ToString("0.00") ?? "–";

    private static string Line(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |\n";
}
