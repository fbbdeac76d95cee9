using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Writes down what this server's network has to be like, for the script that makes it so (<c>Packaging/change-network</c>): a pure function.</summary>
internal static class MeshPlan
{
    private const int KeepAliveSeconds = 25;

    /// <summary>The lines.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="raftId">This server.</param>
    /// <param name="key">Its private key.</param>
    /// <param name="site">Its ports.</param>
    /// <param name="ways">Whom its packets go through that don't go straight.</param>
    /// <param name="tried">At which of its addresses another server is tried.</param>
    public static string Of(FleetData fleet, ulong raftId, string key, MeshSite site, IEnumerable<Detour> ways, Func<MeshPeer, PlaceKind> tried)
    {
        var lines = new StringBuilder();
        lines.Append(CultureInfo.InvariantCulture, $"self {raftId} {key}\nports {Ports(site.OpenPorts)} {Ports(site.VoterPorts)}\n");
        bool isBehindNat = fleet.NodeByRaftId(raftId) is { } node && !fleet.Server(node).HasPublicAddress;
        foreach (MeshPeer peer in FleetMesh.PeersOf(fleet, raftId))
        {
            int keepAlive = isBehindNat ? KeepAliveSeconds : 0;
            lines.Append(CultureInfo.InvariantCulture, $"peer {peer.RaftId} {peer.Key.ToBase64()} {peer.SharedKey.ToBase64()} {PlaceOf(peer, isBehindNat, tried(peer))} {keepAlive} {(peer.Votes ? "voter" : "exit")}\n");
        }

        foreach (Detour detour in ways)
        {
            lines.Append(CultureInfo.InvariantCulture, $"way {detour.To} {detour.Via}\n");
        }

        return lines.Append(GuestPlan.Of(fleet, raftId, ways)).ToString();
    }

    // Whoever is reached by all finds out himself where one behind a router is. Two behind routers open the way to each other when both send at once.
    private static string PlaceOf(MeshPeer peer, bool isBehindNat, PlaceKind kind) =>
        peer.IsBehindNat && !isBehindNat ? "-"
        : kind is PlaceKind.Local ? $"{peer.LocalAddress}:{MeshAddresses.LinkPort}"
        : kind is PlaceKind.Ipv6 ? (peer.Ipv6Endpoint.Length > 0 ? peer.Ipv6Endpoint : $"[{peer.Ipv6}]:{MeshAddresses.LinkPort}")
        : !peer.IsBehindNat ? $"{peer.Address}:{MeshAddresses.LinkPort}"
        : peer.Endpoint.Length > 0 ? peer.Endpoint : "-";

    private static string Ports(IReadOnlyList<int> ports) => ports.Count == 0 ? "-" : string.Join(',', ports.Distinct().Order());
}
