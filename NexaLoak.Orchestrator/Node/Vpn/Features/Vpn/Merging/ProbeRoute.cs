using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions;

namespace NexaLoak.Orchestrator.Features.Vpn.Merging;

/// <summary>
/// Closes the connections of apps' probes. Xray leaves each one open for minutes, so an unused phone would hold about twenty on its server.
/// A profile cannot prevent that, because apps replace its timeouts.
/// </summary>
internal static class ProbeRoute
{
    private const string Tag = "nexaloak-probes";
    private const int Level = 204;
    private const int IdleSeconds = 5;

    /// <summary>Changes an Xray server's config in place, if its default outbound connects directly. The operator's rules win.</summary>
    public static void Add(JsonObject root)
    {
        JsonArray outbounds = root.Items("outbounds");
        if (outbounds is not [JsonObject first, ..] || first.Text("protocol") is not ("freedom" or "direct"))
        {
            return;
        }

        var target = new Uri(ProfilePlan.ProbeUrl);
        JsonObject outbound = first.DeepClone().AsObject();
        (outbound["tag"], outbound.Part("settings")["userLevel"]) = (Tag, Level);
        outbounds.Add((JsonNode)outbound);
        root.Part("policy").Part("levels").Part($"{Level}")["connIdle"] ??= IdleSeconds;
        JsonNode rule = new JsonObject
        {
            ["type"] = "field",
            ["domain"] = new JsonArray($"full:{target.Host}"),
            ["port"] = $"{target.Port}",
            ["outboundTag"] = Tag,
        };
        root.Part("routing").Items("rules").Add(rule);
    }
}
