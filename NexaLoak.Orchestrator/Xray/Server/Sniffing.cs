using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Lets domain rules match clients that resolve names themselves: the engine reads the name from the first packet.</summary>
internal static class Sniffing
{
    /// <summary>An inbound's settings. Only the rules use the name, and the destination stays what the client sent.</summary>
    public static JsonObject ForRouting() =>
        new()
        {
            ["enabled"] = true,
            ["destOverride"] = new JsonArray("http", "tls", "quic"),
            ["routeOnly"] = true,
        };

    /// <summary>V2Ray 4 cannot sniff QUIC, and always connects to the sniffed name. So it sniffs names only if a rule needs them.</summary>
    public static void Adapt(JsonObject root, EngineKind engine)
    {
        bool needsNames = root.RoutingRules.Any(rule => (rule["domain"] ?? rule["domains"]) is not null);
        foreach (JsonObject inbound in root.Inbounds.Select(inbound => inbound.Json))
        {
            if (engine is EngineKind.V2Ray && JsonNode.DeepEquals(inbound["sniffing"], ForRouting()))
            {
                inbound["sniffing"]!["destOverride"] = needsNames ? new JsonArray("http", "tls") : [];
            }
        }
    }
}
