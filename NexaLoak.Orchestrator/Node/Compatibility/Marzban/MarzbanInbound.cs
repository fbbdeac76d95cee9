using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>What a bot may know of an inbound that serves the fleet's users. An empty group stands for all users.</summary>
internal sealed record MarzbanInbound(string Tag, string Protocol, string Network, string Security, JsonNode? Port, string[] Groups)
{
    public static IEnumerable<MarzbanInbound> In(JsonObject config) =>
        from entry in config.Items("inbounds").OfType<JsonObject>().Index()
        let groups = InboundParser.SeatsOf(entry.Item).Select(client => UserSeat.GroupOf(client)!).ToArray()

        // Marzban has no Hysteria2, and its client libraries refuse a protocol that they do not know.
        where groups.Length > 0 && !HysteriaInbounds.IsForUsers(entry.Item)
        let stream = entry.Item["streamSettings"] as JsonObject
        select new MarzbanInbound(
            entry.Item.Text("tag") ?? $"inbound-{entry.Index + 1}",
            entry.Item.Text("protocol")?.ToLowerInvariant() ?? "",
            stream?.Text("network") ?? "tcp",
            stream?.Text("security") ?? "none",
            entry.Item["port"],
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
