using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Peers;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>The medians as a table for the manual, with a column for each system.</summary>
internal static class MarkdownTable
{
    public static string Write(IReadOnlyList<Comparison> rows)
    {
        string[] tables = [WriteSpeeds([.. rows.Where(static row => !row.Row.IsFootprint)]), FootprintTable.Write(rows)];
        return string.Join('\n', tables.Where(static table => table.Length > 0));
    }

    public static string Write(string[] head, IEnumerable<string[]> lines) =>
        Line(head) + Line(Enumerable.Repeat("---", head.Length)) + string.Concat(lines.Select(Line));

    private static string WriteSpeeds(Comparison[] rows)
    {
        string[] systems = [.. rows.SelectMany(static row => row.Systems).Distinct()];
        IEnumerable<string[]> lines = rows.Where(static row => row.Row.Kind != RowKind.TypedWrite)
            .Select(string[] (row) => [row.Row.ToString(), .. systems.Select(row.Format), Lead(row)]);
        return rows is [] ? "" : Write(["row", .. systems, "speed relative to the best peer"], lines) + TypedTable.Write(rows);
    }

    private static string Lead(Comparison row) => row.Lead(OwnSystem.Name, PeerCatalog.Names)?.ToString("0.00") ?? "–";

    private static string Line(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |\n";
}
