using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Orchestrator.Compatibility.P2prc;

/// <summary>
/// The relays in the form that P2PRC has for its reverse proxies, with its keys and their spelling: pure functions. Programs made for that read them, so nothing here follows the style of the rest.
/// </summary>
internal static class RelayLists
{
    /// <summary>The servers that lead others' users on: <c>reverse_proxy_server.json</c>.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="latencies">In how many milliseconds servers answer, as far as this one tries them.</param>
    public static JsonObject Servers(FleetData fleet, IReadOnlyDictionary<string, uint> latencies) => new()
    {
        ["reverse_proxy_servers"] = new JsonArray(
        [
            .. from name in fleet.Relays.Entries
               let node = fleet.Nodes.GetValueOrDefault(name)
               where node is not null
               select new JsonObject { ["Server_name"] = name, ["Address"] = node.Address, ["Latency"] = latencies.GetValueOrDefault(name) },
        ]),
    };

    /// <summary>Which port of whom leads to which server: <c>reverse_proxy_mapping.json</c>.</summary>
    public static JsonObject Mappings(FleetData fleet) => new()
    {
        ["reverse_proxy_mappings"] = new JsonArray(
        [
            .. from relay in fleet.Relays.Relays.Values
               from port in relay.Ports
               from type in (string[])["TCP", "UDP"]
               select new JsonObject { ["Server_name"] = relay.Exit, ["Address"] = relay.EntryAddress, ["Type"] = type, ["blind_port"] = port.Public },
        ]),
    };

    /// <summary>Where users reach each server: <c>ip_table.json</c>. Who is reached through another one has that one's address.</summary>
    public static JsonObject Addresses(FleetData fleet, IReadOnlyDictionary<string, uint> latencies) => new()
    {
        ["ip_address"] = new JsonArray(
        [
            .. from node in fleet.Nodes.Values
               from place in PlacesOf(fleet, node)
               let speed = fleet.Speeds.GetValueOrDefault(node.Name)
               select new JsonObject
               {
                   ["ipv4"] = place.Address,
                   ["ipv6"] = place.Address != node.Address ? "" : fleet.Ipv6.GetValueOrDefault(node.Name, ""),
                   ["latency"] = latencies.GetValueOrDefault(node.Name),
                   ["download"] = Megabits(speed?.DownKilobits),
                   ["upload"] = Megabits(speed?.UpKilobits),
                   ["serverport"] = place.Port.ToString(CultureInfo.InvariantCulture),
               },
        ]),
    };

    private static double Megabits(ulong? kilobits) => (kilobits ?? 0) / 1_000.0;

    private static (string Address, int Port)[] PlacesOf(FleetData fleet, FleetNode node)
    {
        bool isRelayed = !fleet.Server(node).HasPublicAddress || fleet.Bans.IsStanding(node);
        (string, int)[] led =
            [.. (isRelayed ? EntryChoice.WaysTo(fleet, node) : []).Select(relay => (relay.EntryAddress, relay.Ports[0].Public))];
        return led.Length > 0 || !fleet.Server(node).HasPublicAddress ? led : [(node.Address, node.ServicePort)];
    }
}
