using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The parts of an operator's or an engine's config. Reading them changes nothing.</summary>
internal static class XrayConfig
{
    extension(JsonObject root)
    {
        public IEnumerable<Inbound> Inbounds => root.Objects("inbounds").Select(json => new Inbound(json));

        /// <summary>The inbounds that users connect to.</summary>
        public IEnumerable<Inbound> UserInbounds =>
            root.Inbounds.Where(one => !one.IsTunnel && !one.Listener.Text.StartsWith("@nexaloak-", StringComparison.Ordinal));

        public IEnumerable<JsonObject> RoutingRules => root.Section("routing").Objects("rules");

        public void AddInbound(JsonNode inbound) => root.Items("inbounds").Add(inbound);

        public void RemoveInbounds(Func<Inbound, bool> match) =>
            root.Items("inbounds").RemoveAll(one => one is JsonObject json && match(new(json)));
    }

    /// <summary>An outbound's protocol, by one name for all its spellings.</summary>
    public static string ProtocolOf(JsonObject outbound) =>
        outbound.Keyword("protocol") switch
        {
            "direct" => "freedom",
            "block" => "blackhole",
            var other => other,
        };
}
