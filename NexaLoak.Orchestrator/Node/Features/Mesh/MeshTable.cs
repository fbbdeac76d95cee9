using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Renders the mesh as a text table.</summary>
internal static class MeshTable
{
    // More links than that are counted only.
    private const int MostNamed = 8;
    private const double Milli = 1_000;

    /// <summary>A line for each server: whom it reaches in how many milliseconds, by which ways, and whether it goes by the newest.</summary>
    public static string Of(FleetData fleet)
    {
        if (!fleet.Mesh.IsOn)
        {
            return MeshMapping.Off;
        }

        var table = LinkTable.Of(fleet);
        string[][] rows = [["server", "address", "reaches", "by way of others", "goes by"], .. fleet.Nodes.Values.Select(node => Row(fleet, table, node))];
        return TextTable.Of(rows);
    }

    private static string[] Row(FleetData fleet, LinkTable table, FleetNode node)
    {
        MeshMember member = fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown);
        string[] links = [.. Others(fleet, node).Select(other => (other.Name, Latency: table.LatencyOf(node.RaftId, other.RaftId))).Where(link => link.Latency is not null).Select(link => $"{link.Name} {Milliseconds(link.Latency!.Value)}")];
        string[] detours = [.. fleet.Mesh.Ways.Detours.Where(detour => detour.From == node.RaftId).Select(detour => $"{MeshMapping.NameOf(fleet, detour.To)} by {MeshMapping.NameOf(fleet, detour.Via)}")];
        return
        [
            node.Name,
            PrivateAddress.Of(node.RaftId),
            links.Length is 0 ? "nobody" : links.Length <= MostNamed ? string.Join(", ", links) : $"{links.Length} of {fleet.Nodes.Count - 1}",
            detours.Length is 0 ? "–" : detours.Length <= MostNamed ? string.Join(", ", detours) : $"{detours.Length}",
            member.Trouble.Length > 0 ? $"nothing: {member.Trouble}" : member.Key.IsEmpty ? "nothing yet" : MeshMapping.IsCurrent(fleet, member) ? "the newest ways" : $"version {member.WaysVersion} of {fleet.Mesh.Ways.Version}",
        ];
    }

    private static IEnumerable<FleetNode> Others(FleetData fleet, FleetNode node) => fleet.Nodes.Values.Where(other => other != node);

    private static string Milliseconds(long microseconds) => string.Create(CultureInfo.InvariantCulture, $"{microseconds / Milli:0.#} ms");
}
