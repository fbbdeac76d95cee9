using System.Globalization;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>What HAProxy leads to a server.</summary>
/// <param name="Server">Its name.</param>
/// <param name="State">Whether HAProxy reaches it, as it says so: UP or DOWN.</param>
/// <param name="Open">Connections that are open.</param>
/// <param name="Total">Connections since HAProxy was started.</param>
internal sealed record EdgeUse(string Server, string State, long Open, long Total)
{
    /// <summary>Reads HAProxy's table, in which the first line names the columns. A server may be in several backends.</summary>
    public static IEnumerable<EdgeUse> Read(string table, FleetData fleet)
    {
        string[][] rows = [.. table.Split('\n').Select(line => line.TrimStart('#', ' ').Split(','))];
        int open = Array.IndexOf(rows[0], "scur"), total = Array.IndexOf(rows[0], "stot"), state = Array.IndexOf(rows[0], "status"), address = Array.IndexOf(rows[0], "addr");
        return from row in rows.Skip(1)
               where row.Length > address && row[address].Length > 0 && !row[state].StartsWith("MAINT", StringComparison.Ordinal)
               let node = fleet.NodeByAddress(row[address].Split(':')[0])
               where node is not null
               group row by node.Name into server
               orderby server.Key
               select new EdgeUse(
                   server.Key, server.Any(row => row[state].StartsWith("UP", StringComparison.Ordinal)) ? "UP" : "DOWN",
                   server.Sum(row => long.Parse(row[open], CultureInfo.InvariantCulture)), server.Sum(row => long.Parse(row[total], CultureInfo.InvariantCulture)));
    }
}
