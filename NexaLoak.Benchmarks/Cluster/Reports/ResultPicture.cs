using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using Raft.Jepsen.Reports;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>Draws the throughput rows as bars. Each row has its own scale.</summary>
internal static class ResultPicture
{
    private const int Width = 1_000;
    private const int Left = 300;
    private const int Right = 190;
    private const int Top = 50;
    private const int Bar = 14;
    private const int Gap = 14;

    private static readonly string[] Colours = ["#2c7fb8", "#fdae61", "#7570b3", "#66a61e", "#999999"];

    public static string Draw(IReadOnlyList<Comparison> comparisons)
    {
        Comparison[] rows = [.. comparisons.Where(static row => row.Row is { IsThroughput: true, Kind: not RowKind.TypedWrite })];
        string[] systems = [.. rows.SelectMany(static row => row.Systems).Except([StreamFloor.Name])];
        var svg = new SvgWriter(Width, Top + rows.Sum(row => (systems.Intersect(row.Systems).Count() * Bar) + Gap));
        svg.Text(10, 24, "Operations per second (each row has its own scale)", size: 16);
        double y = Top;
        foreach (Comparison row in rows)
        {
            string[] shown = [.. systems.Intersect(row.Systems)];
            svg.Text(Left - 10, y + (shown.Length * Bar / 2.0) + 4, row.Row.ToString(), "end");
            foreach (string system in shown)
            {
                double length = row.Value(system).Median / shown.Max(other => row.Value(other).Median) * (Width - Left - Right);
                svg.Rectangle(Left, y, length, Bar - 2, Colours[Array.IndexOf(systems, system) % Colours.Length]);
                svg.Text(Left + length + 6, y + Bar - 4, $"{system}: {row.Format(system)}", size: 11);
                y += Bar;
            }

            y += Gap;
        }

        return svg.ToString();
    }
}
