using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>
/// Describes the mesh with the fields of EtherGuard's <c>super/state</c>. Nodes are named by their ids, latencies are in seconds, and what isn't reached is absent. Guests have a next hop and no latency,
/// since nobody measures the way to them.
/// </summary>
internal sealed class SuperState
{
    // What a latency is above that nobody has. EtherGuard's pages ask for it.
    private const int Infinity = 99_999;
    private const double MicrosecondsPerSecond = 1_000_000;

    private readonly FleetData _fleet;
    private readonly LinkTable _links;
    private readonly HashSet<ulong> _servers;

    /// <param name="fleet">What the fleet knows.</param>
    public SuperState(FleetData fleet)
    {
        _fleet = fleet;
        _links = LinkTable.Of(fleet);
        _servers = [.. fleet.Nodes.Values.Select(node => node.RaftId)];
    }

    /// <summary>The fields.</summary>
    public JsonObject ToJson()
    {
        ulong[] servers = [.. _servers.Order()];
        ulong[] all = [.. servers.Concat(_fleet.Guests.Keys).Order()];
        return new JsonObject
        {
            ["PeerInfo"] = new JsonObject(
            [
                .. _fleet.Nodes.Values.OrderBy(node => node.RaftId).Select(node => Describe(node.RaftId, node.Name, _fleet.Vitals.GetValueOrDefault(node.Name)?.SeenUnixMs)),
                .. _fleet.Guests.Values.Select(guest => Describe(guest.Id, guest.Name, seenUnixMs: null)),
            ]),
            ["Infinity"] = Infinity,
            ["Edges"] = Table(servers, (from, to) => from == to ? null : Seconds(_links.LatencyOf(from, to))),
            ["Edges_Nh"] = Table(servers, (from, to) => from == to ? null : Seconds(WeightOf(from, to))),
            ["NhTable"] = Table(all, (from, to) => NextHop(from, to) is { } next ? JsonValue.Create(next) : null),
            ["Dist"] = Table(servers, (from, to) => Seconds(DistanceOf(from, to))),
        };
    }

    private static KeyValuePair<string, JsonNode?> Describe(ulong id, string name, long? seenUnixMs) => KeyValuePair.Create<string, JsonNode?>(Name(id), new JsonObject
    {
        ["Name"] = name,
        ["LastSeen"] = seenUnixMs is { } seen ? DateTimeOffset.FromUnixTimeMilliseconds(seen).ToString("yyyy-MM-dd HH:mm:ss.fff '+0000 UTC'", CultureInfo.InvariantCulture) : "",
    });

    private static JsonObject Table(ulong[] nodes, Func<ulong, ulong, JsonNode?> value) => new(nodes.Select(from => KeyValuePair.Create<string, JsonNode?>(
        Name(from), new JsonObject(nodes.Select(to => KeyValuePair.Create(Name(to), value(from, to))).Where(one => one.Value is not null)))));

    private static JsonValue? Seconds(long? microseconds) => microseconds is { } known ? JsonValue.Create(known / MicrosecondsPerSecond) : null;

    private static string Name(ulong id) => id.ToString(CultureInfo.InvariantCulture);

    private long? WeightOf(ulong from, ulong to) => _links.LatencyOf(from, to) is { } latency ? LinkCosts.Weight(latency, _fleet.Mesh.CostOf(to)) : null;

    // Along the way that packets take; nothing when one of its links is dead, or when it goes in circles.
    private long? DistanceOf(ulong from, ulong to)
    {
        if (from == to)
        {
            return 0;
        }

        IReadOnlyList<ulong> path = _fleet.Mesh.Ways.Path(from, to);
        return path.Contains(to) ? path.Prepend(from).Zip(path, WeightOf).Aggregate((long?)0, (sum, weight) => sum + weight) : null;
    }

    private ulong? NextHop(ulong from, ulong to) => from == to ? null
        : _fleet.Guests.TryGetValue(from, out Guest? guest) ? GateOf(guest)
        : _fleet.Guests.TryGetValue(to, out guest) ? GateOf(guest) is not { } gate ? null : gate == from ? to : NextHop(from, gate)
        : DistanceOf(from, to) is null ? null : _fleet.Mesh.Ways.NextHop(from, to);

    private ulong? GateOf(Guest guest) => _servers.Contains(guest.Gate) ? guest.Gate : null;
}
