using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>Finds the Hysteria2 inbounds of the fleet's users. They show a certificate, so private servers leave them out.</summary>
internal static class HysteriaInbounds
{
    /// <summary>Xray's name for the protocol, and for its transport.</summary>
    public const string Protocol = "hysteria";

    private static readonly JsonNodeOptions Keys = new() { PropertyNameCaseInsensitive = true };
    private static readonly JsonDocumentOptions Syntax = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Whether an inbound is one of them.</summary>
    public static bool IsForUsers(JsonNode? inbound) =>
        inbound is JsonObject fields
        && Protocol.Equals(fields["protocol"]?.ToString(), StringComparison.OrdinalIgnoreCase)
        && fields["settings"]?.ToJsonString().Contains("\"${user", StringComparison.Ordinal) is true;

    /// <summary>Removes them from a config, and returns whether there were any.</summary>
    public static bool RemoveFrom(JsonObject root) => root["inbounds"] is JsonArray inbounds && inbounds.RemoveAll(IsForUsers) > 0;

    /// <summary>The text of a config without them. A text that only the engines can parse is returned whole.</summary>
    public static string Without(string config)
    {
        try
        {
            return
                config.Contains(Protocol, StringComparison.OrdinalIgnoreCase)
                && JsonNode.Parse(config, Keys, Syntax) is JsonObject root
                && RemoveFrom(root)
                ? root.ToJsonString()
                : config;
        }
        catch (JsonException)
        {
            return config;
        }
    }
}
