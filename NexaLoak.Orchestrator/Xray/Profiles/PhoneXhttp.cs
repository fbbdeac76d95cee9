using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Adapts XHTTP, whose requests share long-lived connections, to a phone on a slow and changing network.</summary>
internal static class PhoneXhttp
{
    // After a change of network, new requests would otherwise enter a dead connection. Xray has this option on Linux and Android.
    private const int UnacknowledgedMs = 5_000;
    private const int UnsentBytes = 32 << 10;

    /// <summary>The outbound of an entry with XHTTP. A pure function.</summary>
    public static JsonObject Outbound(ClientServer server, string tag)
    {
        // With REALITY, Xray would stream uploads, which takes 512 KiB for each open connection. iOS ends a tunnel at 50 MiB.
        // Through a name or a proxy, a request's packets could reach different servers.
        string mode = server is { Security: "reality", Mode: "" or "auto", IsByName: false, HasFixedHost: false }
            ? "packet-up"
            : server.Mode;
        JsonObject outbound = XrayOutbound.Of(WithOneConnection(server) with { Mode = mode }, tag);
        if (!server.IsDatagram)
        {
            outbound["streamSettings"]!["sockopt"] = new JsonObject
            {
                ["tcpUserTimeout"] = UnacknowledgedMs,
                ["customSockopt"] = new JsonArray(SendQueue.LimitOn("linux", UnsentBytes), SendQueue.LimitOn("android", UnsentBytes)),
            };
        }

        return outbound;
    }

    // By default XHTTP opens three connections. A probe tests only one, and after a change of network each would time out separately.
    private static ClientServer WithOneConnection(ClientServer server)
    {
        // The operator's own settings win. The limits on reuse are Xray's defaults, which apply only if nothing is set.
        JsonNode extra = JsonNode.Parse(server.Extra.Length > 0 ? server.Extra : "{}", new() { PropertyNameCaseInsensitive = true })!;
        extra["xmux"] ??= new JsonObject
        {
            ["maxConnections"] = 1,
            ["hMaxRequestTimes"] = "600-900",
            ["hMaxReusableSecs"] = "1800-3000",
        };
        return server with { Extra = extra.ToJsonString() };
    }
}
