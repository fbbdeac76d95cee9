using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The ways of one server's packets: pure functions.</summary>
internal static class OwnWays
{
    /// <summary>As the fleet has agreed on.</summary>
    public static IEnumerable<Detour> Of(FleetData fleet, ulong raftId) => fleet.Mesh.Ways.Detours.Where(detour => detour.From == raftId);

    /// <summary>
    /// The same on a server that no leader reaches, perhaps because the very link to him is dead: whatever does not answer it is gone around, by what it knows of the others' links. All else stays.
    /// </summary>
    /// <param name="fleet">What the fleet knew last.</param>
    /// <param name="raftId">The server.</param>
    /// <param name="links">Who answers it now.</param>
    public static IEnumerable<Detour> Alone(FleetData fleet, ulong raftId, ImmutableArray<MeshLink> links)
    {
        MeshMember self = fleet.Mesh.Members.GetValueOrDefault(raftId, MeshMember.Unknown) with { Links = links };
        FleetData now = fleet with { Mesh = fleet.Mesh with { Members = fleet.Mesh.Members.SetItem(raftId, self) } };
        Dictionary<ulong, ulong> agreed = Of(fleet, raftId).ToDictionary(detour => detour.To, detour => detour.Via);
        Dictionary<ulong, ulong> found = LinkTable.Of(now).FindDetours(fleet.Mesh.Ways).Where(detour => detour.From == raftId).ToDictionary(detour => detour.To, detour => detour.Via);
        return from to in agreed.Keys.Union(found.Keys).Order()
               let hop = agreed.GetValueOrDefault(to, to)
               let next = links.Any(link => link.To == hop) ? hop : found.GetValueOrDefault(to, to)
               where next != to
               select new Detour(raftId, to, next);
    }
}
