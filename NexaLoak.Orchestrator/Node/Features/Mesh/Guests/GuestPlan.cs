using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh.Guests;

/// <summary>Writes down what a server's network needs for the mesh's guests, as further lines of <see cref="MeshPlan"/>: a pure function.</summary>
internal static class GuestPlan
{
    /// <summary>The lines: keys of those who come through this server, and for the others the way to the server through which they come.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="raftId">This server.</param>
    /// <param name="ways">Whom its packets go through that don't go straight.</param>
    public static string Of(FleetData fleet, ulong raftId, IEnumerable<Detour> ways)
    {
        HashSet<ulong> peers = [.. FleetMesh.PeersOf(fleet, raftId).Select(peer => peer.RaftId)];
        Dictionary<ulong, ulong> detours = ways.Where(detour => detour.From == raftId).ToDictionary(detour => detour.To, detour => detour.Via);
        return string.Concat(fleet.Guests.Values.Select(guest =>
            guest.Gate == raftId ? string.Create(CultureInfo.InvariantCulture, $"guest {guest.Id} {guest.Key.ToBase64()} {guest.SharedKey.ToBase64()}\n")
            : peers.Contains(guest.Gate) ? string.Create(CultureInfo.InvariantCulture, $"way {guest.Id} {detours.GetValueOrDefault(guest.Gate, guest.Gate)}\n")
            : ""));
    }
}
