using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Has the service hand whoever is no user to the node, which knows subscriptions and passes everybody else on to where the operator's document leads them.</summary>
internal static class GateFallback
{
    /// <summary>Where our fallback keeps the operator's <c>dest</c>. The engines ignore the key.</summary>
    public const string Otherwise = "nexaloakOtherwise";

    /// <summary>The same for <c>xver</c>.</summary>
    public const string OtherwiseVersion = "nexaloakOtherwiseXver";

    /// <summary>Adds it to those of some inbounds that can have it.</summary>
    /// <param name="root">The configuration.</param>
    /// <param name="inbounds">Tags of the inbounds that let the fleet's users in.</param>
    /// <param name="socket">The Unix socket on which the node waits.</param>
    public static void Add(JsonObject root, IReadOnlyCollection<string> inbounds, string socket)
    {
        // An old port of another panel may be an inbound of its own.
        foreach (Inbound inbound in root.Inbounds.Where(one => inbounds.Contains(one.Tag) && one is { CanFallBack: true, IsTls: true }))
        {
            JsonArray fallbacks = inbound.Json.Part("settings").Items("fallbacks");
            JsonObject? own = SiteInbounds.FallbackFor(inbound, alpn: "");

            // The node learns the visitor's network by his address, and hands that on to where the operator's document wants to hear it.
            var ours = new JsonObject { ["dest"] = socket, ["xver"] = 1 };
            (ours[Otherwise], ours[OtherwiseVersion]) = (own?["dest"]?.DeepClone(), own?["xver"]?.DeepClone());
            fallbacks.Remove(own);

            fallbacks.Add((JsonNode)ours);

            // In HTTP/2 nobody could read what is asked for.
            inbound.EditStream("tlsSettings")["alpn"] ??= new JsonArray("http/1.1");
        }
    }
}
