using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Describes the mesh, for people and for programs: pure functions.</summary>
internal static class MeshTable
{
    private const string Off = "The fleet has no mesh. 'nexaloak mesh on' connects all servers by one.";

    // More links than that are counted only.
    private const int MostNamed = 8;
    private const double Milli = 1_000;

    /// <summary>A line for each server: whom it reaches in how many milliseconds, by which ways, and whether it goes by the newest.</summary>
    public static string Of(FleetData fleet)
    {
        if (!fleet.Mesh.IsOn)
        {
            return Off;
        }

        var table = LinkTable.Of(fleet);
        string[][] rows = [["server", "address", "reaches", "by way of others", "goes by"], .. fleet.Nodes.Values.Select(node => Row(fleet, table, node))];
        int[] widths = [.. Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length))];
        return string.Join('\n', rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd()));
    }

    /// <summary>The same for programs.</summary>
    public static JsonNode ToJson(FleetData fleet)
    {
        var table = LinkTable.Of(fleet);
        MeshWays ways = fleet.Mesh.Ways;
        return new JsonObject
        {
            ["on"] = fleet.Mesh.IsOn,
            ["settings"] = new JsonArray([.. SettingWords.Of(fleet.Mesh.Settings).Select(setting => (JsonNode)setting)]),
            ["version"] = ways.Version,
            ["hash"] = ways.Hash,
            ["latencies"] = new JsonArray([.. fleet.Mesh.Latencies.Select(given => (JsonNode)new JsonObject { ["from"] = NameOrAny(fleet, given.Key.From), ["to"] = NameOrAny(fleet, given.Key.To), ["ms"] = given.Value / Milli })]),
            ["servers"] = new JsonArray([.. fleet.Nodes.Values.Select(node => (JsonNode)Describe(fleet, table, node))]),
        };
    }

    /// <summary>The way that packets take between two servers.</summary>
    /// <exception cref="OperatorException">There is no such server.</exception>
    public static string PathOf(FleetData fleet, string from, string to)
    {
        if (!fleet.Mesh.IsOn)
        {
            throw new OperatorException(Off);
        }

        (ulong one, ulong other) = (Find(fleet, from), Find(fleet, to));
        var table = LinkTable.Of(fleet);
        IReadOnlyList<ulong> path = fleet.Mesh.Ways.Path(one, other);
        string way = string.Join(" → ", path.Prepend(one).Select(server => NameOf(fleet, server)));
        string straight = path.Count == 1 ? "" : table.LatencyOf(one, other) is { } link ? $" The link between the two takes {Milliseconds(link)}." : " The two don't reach each other straight.";
        return table.LatencyOf(one, path) is { } latency ? $"{way}: {Milliseconds(latency)}.{straight}" : $"{way}, but not all of them answer each other at the moment.{straight}";
    }

    private static string[] Row(FleetData fleet, LinkTable table, FleetNode node)
    {
        MeshMember member = fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown);
        string[] links = [.. Others(fleet, node).Select(other => (other.Name, Latency: table.LatencyOf(node.RaftId, other.RaftId))).Where(link => link.Latency is not null).Select(link => $"{link.Name} {Milliseconds(link.Latency!.Value)}")];
        string[] detours = [.. fleet.Mesh.Ways.Detours.Where(detour => detour.From == node.RaftId).Select(detour => $"{NameOf(fleet, detour.To)} by {NameOf(fleet, detour.Via)}")];
        return
        [
            node.Name,
            PrivateAddress.Of(node.RaftId),
            links.Length is 0 ? "nobody" : links.Length <= MostNamed ? string.Join(", ", links) : $"{links.Length} of {fleet.Nodes.Count - 1}",
            detours.Length is 0 ? "–" : detours.Length <= MostNamed ? string.Join(", ", detours) : $"{detours.Length}",
            member.Trouble.Length > 0 ? $"nothing: {member.Trouble}" : member.Key.IsEmpty ? "nothing yet" : IsCurrent(fleet, member) ? "the newest ways" : $"version {member.WaysVersion} of {fleet.Mesh.Ways.Version}",
        ];
    }

    private static JsonObject Describe(FleetData fleet, LinkTable table, FleetNode node)
    {
        MeshMember member = fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown);
        return new JsonObject
        {
            ["name"] = node.Name,
            ["address"] = PrivateAddress.Of(node.RaftId),
            ["costMs"] = fleet.Mesh.CostOf(node.RaftId) / Milli,
            ["waysVersion"] = member.WaysVersion,
            ["current"] = IsCurrent(fleet, member),
            ["trouble"] = member.Trouble.Length == 0 ? null : member.Trouble,
            ["links"] = new JsonArray(
            [
                .. Others(fleet, node).Select(other => (JsonNode)new JsonObject
                {
                    ["to"] = other.Name,
                    ["ms"] = table.LatencyOf(node.RaftId, other.RaftId) / Milli,
                    ["path"] = new JsonArray([.. fleet.Mesh.Ways.Path(node.RaftId, other.RaftId).Select(server => (JsonNode)NameOf(fleet, server))]),
                }),
            ]),
        };
    }

    private static bool IsCurrent(FleetData fleet, MeshMember member) => !member.Key.IsEmpty && member.Trouble.Length == 0 && (member.WaysVersion, member.WaysHash) == (fleet.Mesh.Ways.Version, fleet.Mesh.Ways.Hash);

    private static IEnumerable<FleetNode> Others(FleetData fleet, FleetNode node) => fleet.Nodes.Values.Where(other => other != node);

    private static string NameOf(FleetData fleet, ulong raftId) => fleet.NodeByRaftId(raftId)?.Name ?? PrivateAddress.Of(raftId);

    private static string NameOrAny(FleetData fleet, ulong raftId) => raftId == 0 ? MeshDesk.Any : NameOf(fleet, raftId);

    private static ulong Find(FleetData fleet, string name) => fleet.Nodes.GetValueOrDefault(name)?.RaftId ?? throw new OperatorException($"The fleet has no server {FleetRules.ToText(name)}. 'nexaloak status' lists all.");

    private static string Milliseconds(long microseconds) => string.Create(CultureInfo.InvariantCulture, $"{microseconds / Milli:0.#} ms");
}
