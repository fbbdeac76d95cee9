using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>What a bot may know of an inbound that serves the fleet's users. An empty group stands for all users.</summary>
internal sealed record MarzbanInbound(string Tag, string Protocol, string Network, string Security, JsonNode? Port, string[] Groups)
{
    public static IEnumerable<MarzbanInbound> In(JsonObject config) =>
        from entry in config.Inbounds.Index()
        let groups = entry.Item.Seats.Select(client => UserSeat.GroupOf(client)!).ToArray()

        // Marzban has no Hysteria2, and its client libraries refuse a protocol that they do not know.
        where groups.Length > 0 && !HysteriaInbounds.IsForUsers(entry.Item.Json)
        select new MarzbanInbound(
            entry.Item.Tag.NullIfEmpty() ?? $"inbound-{entry.Index + 1}",
            entry.Item.Protocol,
            // Marzban repeats the config's spelling of the transport and the port.
            entry.Item.Stream.Text("network") ?? "tcp",
            entry.Item.Security,
            entry.Item.Json["port"],
            groups
        );

    public static JsonObject ByProtocol(IEnumerable<MarzbanInbound> inbounds, Func<MarzbanInbound, JsonNode> write) =>
        new(
            inbounds
                .GroupBy(inbound => inbound.Protocol, write)
                .Select(all => KeyValuePair.Create(all.Key, (JsonNode?)new JsonArray([.. all])))
        );

    public JsonNode ToSummary() =>
        new JsonObject
        {
            ["tag"] = Tag,
            ["protocol"] = Protocol,
            ["network"] = Network,
            ["tls"] = Security,
            ["port"] = Port?.DeepClone() ?? 0,
        };

    public JsonNode ToConfig() =>
        new JsonObject
        {
            ["tag"] = Tag,
            ["protocol"] = Protocol,
            ["port"] = Port?.DeepClone(),
            ["streamSettings"] = new JsonObject { ["network"] = Network, ["security"] = Security },
        };
}
