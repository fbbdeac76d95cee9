using System.Globalization;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Reads back what an earlier node has told a running HAProxy.</summary>
internal static class EdgeTableReader
{
    // The bit of srv_admin_state that "state maint" sets and "state ready" clears.
    private const int ForcedMaintenance = 1;

    /// <summary>Parses HAProxy's answers; <c>null</c> if they have an unknown format.</summary>
    /// <param name="servers">The answer to <c>show servers state</c>: a version, the column names after "#", and a row per server.</param>
    /// <param name="map">The answer to <c>show map</c>: an ID, a name and a backend per line.</param>
    public static EdgeTable? Parse(string servers, string map)
    {
        if (Rows(servers) is not [["1"], ["#", .. var columns], .. var rows])
        {
            return null;
        }

        EdgeTable table = EdgeTable.Empty;
        foreach (string[] row in rows)
        {
            if ((int.Parse(Field(row, "srv_admin_state"), CultureInfo.InvariantCulture) & ForcedMaintenance) == 0)
            {
                (string, int) place = (Field(row, "be_name"), int.Parse(Field(row, "srv_id"), CultureInfo.InvariantCulture) - 1);
                table = table with { Places = table.Places.Add(place, $"{Field(row, "srv_addr")}:{Field(row, "srv_port")}") };
            }
        }

        string[] backends = [.. Enumerable.Range(0, EdgeConfiguration.Countries).Select(EdgeConfiguration.BackendOf)];
        foreach (string[] row in Rows(map))
        {
            if (row is not [_, var name, var backend] || !backends.Contains(backend))
            {
                return null;
            }

            table = table with { Names = table.Names.SetItem(name, Array.IndexOf(backends, backend)) };
        }

        return table;

        string Field(string[] row, string column) => row[Array.IndexOf(columns, column)];
    }

    private static string[][] Rows(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
}
