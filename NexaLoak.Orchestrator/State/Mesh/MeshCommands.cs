using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The commands about the private network over all servers.</summary>
internal static class MeshCommands
{
    private const int MostHashLength = 64;

    /// <summary>An operator switches it on or off, or changes some of its settings.</summary>
    public static Transition Change(FleetData fleet, ChangeMesh change) => !SettingsChange.IsSound(change.Settings)
        ? Transition.Invalid(fleet, "The mesh has no such setting.")
        : Set(fleet, change.HasIsOn ? change.IsOn : fleet.Mesh.IsOn, SettingsChange.Apply(change.Settings, fleet.Mesh.Settings), change.Secret);

    /// <summary>The same with all settings, as earlier versions have it.</summary>
    public static Transition Set(FleetData fleet, SetMesh set) => set.Settings is null || set.Secret.Length != MeshKeys.Bytes
        ? Transition.Refused(fleet, "The mesh needs its settings and a secret.")
        : Set(fleet, set.IsOn, MeshSettings.From(set.Settings), set.Secret);

    /// <summary>A server tells of its part in it.</summary>
    public static Transition Report(FleetData fleet, ReportMesh report, CommandOrigin origin)
    {
        if (!fleet.Mesh.IsOn || fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, "The mesh is off, or the server is not registered.");
        }

        // Earlier versions also refuse a new server that has the name of a compromised one.
        if (Leaks.AreRecorded(fleet) ? SeizedTraffic.IsSeized(fleet, node) : fleet.Membership.Seizures.ContainsKey(node.Name))
        {
            return Transition.Refused(fleet, "The server was removed as compromised.");
        }

        bool isSound = report.Key.Length is 0 or MeshKeys.Bytes && FleetRules.IsText(report.Trouble) && report.WaysHash.Length <= MostHashLength && report.WaysHash.All(char.IsAsciiHexDigitLower)
            && (!report.HasOwnCostUs || MeshSettings.IsLatency(report.OwnCostUs)) && AreSound(fleet, report.Links, node);
        return !isSound ? Transition.Refused(fleet, "The server's mesh report is malformed.")
            : fleet.Mesh.Members.Any(member => member.Key != node.RaftId && !report.Key.IsEmpty && member.Value.Key == report.Key) ? Transition.Refused(fleet, "Another server has the same key.")
            : Transition.Accepted(fleet with { Mesh = fleet.Mesh with { Members = fleet.Mesh.Members.SetItem(node.RaftId, MeshMember.From(report)) } });
    }

    /// <summary>A server tells where others behind its router find it.</summary>
    public static Transition AnnounceLocalAddress(FleetData fleet, string address, CommandOrigin origin) =>
        !fleet.Mesh.Members.ContainsKey(origin.Proposer) ? Transition.Refused(fleet, "The server is not a member of the mesh.")
        : address.Length == 0 ? Transition.Accepted(fleet with { Mesh = fleet.Mesh with { LocalAddresses = fleet.Mesh.LocalAddresses.Remove(origin.Proposer) } })
        : !LocalNetworks.Contains(address) ? Transition.Refused(fleet, "The address is not a private network address.")
        : Transition.Accepted(fleet with { Mesh = fleet.Mesh with { LocalAddresses = fleet.Mesh.LocalAddresses.SetItem(origin.Proposer, address) } });

    /// <summary>The leader has found better ways.</summary>
    public static Transition SetWays(FleetData fleet, SetWays ways)
    {
        HashSet<ulong> known = [.. fleet.Nodes.Values.Select(node => node.RaftId)];
        Detour[] detours = [.. ways.Detours.Select(detour => new Detour(detour.From, detour.To, detour.Via))];
        bool isSound = detours.All(detour => known.Contains(detour.From) && known.Contains(detour.To) && known.Contains(detour.Via) && detour.From != detour.To && detour.Via != detour.From && detour.Via != detour.To)
            && detours.DistinctBy(detour => (detour.From, detour.To)).Count() == detours.Length;
        return !fleet.Mesh.IsOn || !isSound
            ? Transition.Refused(fleet, "The mesh is off, or the routes are invalid.")
            : Transition.Accepted(fleet with { Mesh = fleet.Mesh with { Ways = fleet.Mesh.Ways.Next(detours) } });
    }

    /// <summary>An operator says what it costs to go through a server.</summary>
    public static Transition SetCost(FleetData fleet, SetMeshCost cost) =>
        !fleet.Nodes.TryGetValue(cost.Node, out FleetNode? node) ? Unknown(fleet, cost.Node)
        : !cost.HasCostUs ? Transition.Accepted(fleet with { Mesh = fleet.Mesh with { Costs = fleet.Mesh.Costs.Remove(node.RaftId) } })
        : !MeshSettings.IsLatency(cost.CostUs) ? TooLong(fleet)
        : Transition.Accepted(fleet with { Mesh = fleet.Mesh with { Costs = fleet.Mesh.Costs.SetItem(node.RaftId, cost.CostUs) } });

    /// <summary>An operator says how long a link takes.</summary>
    public static Transition SetLatency(FleetData fleet, SetMeshLatency latency)
    {
        if (new[] { latency.From, latency.To }.FirstOrDefault(name => name.Length > 0 && !fleet.Nodes.ContainsKey(name)) is { } stranger)
        {
            return Unknown(fleet, stranger);
        }

        (ulong From, ulong To) link = (IdOf(fleet, latency.From), IdOf(fleet, latency.To));
        return link.From == link.To && link.From != 0 ? Transition.Invalid(fleet, "A server has no link to itself.")
            : latency.HasLatencyUs && !MeshSettings.IsLatency(latency.LatencyUs) ? TooLong(fleet)
            : Transition.Accepted(fleet with
            {
                Mesh = fleet.Mesh with { Latencies = latency.HasLatencyUs ? fleet.Mesh.Latencies.SetItem(link, latency.LatencyUs) : fleet.Mesh.Latencies.Remove(link) },
            });
    }

    private static Transition Set(FleetData fleet, bool isOn, MeshSettings settings, ByteString secret)
    {
        if (settings.Objection is { } objection)
        {
            return Transition.Invalid(fleet, objection);
        }

        if (isOn && !fleet.Mesh.IsOn && secret.Length != MeshKeys.Bytes)
        {
            return Transition.Refused(fleet, "Enabling the mesh requires a secret.");
        }

        // Switched on anew, it has new keys and nobody's old measurements.
        FleetMesh mesh = !isOn ? FleetMesh.None with { Costs = fleet.Mesh.Costs, Latencies = fleet.Mesh.Latencies, Ways = fleet.Mesh.Ways.Next([]) }
            : fleet.Mesh.IsOn ? fleet.Mesh
            : fleet.Mesh with { IsOn = true, Keys = new MeshKeys(secret) };
        return Transition.Accepted(fleet with { Mesh = mesh with { Settings = settings } });
    }

    private static bool AreSound(FleetData fleet, IReadOnlyList<MeshLinkRecord> links, FleetNode self)
    {
        HashSet<ulong> known = [.. fleet.Nodes.Values.Where(node => node != self).Select(node => node.RaftId)];
        return links.Zip(links.Skip(1)).All(pair => pair.First.To < pair.Second.To)
            && links.All(link => known.Contains(link.To) && link.LatencyUs > 0 && MeshSettings.IsLatency(link.LatencyUs) && (link.Endpoint.Length == 0 || IsEndpoint(link.Endpoint)));
    }

    private static bool IsEndpoint(string text) => IPEndPoint.TryParse(text, out IPEndPoint? place) && place.Port > 0 && place.ToString() == text;

    private static ulong IdOf(FleetData fleet, string name) => name.Length == 0 ? 0 : fleet.Nodes[name].RaftId;

    private static Transition TooLong(FleetData fleet) => Transition.Invalid(fleet, "Costs and latencies must be at most 100000 ms.");

    private static Transition Unknown(FleetData fleet, string name) => Transition.NotFound(fleet, ServerNameError.Explain(fleet, name));
}
