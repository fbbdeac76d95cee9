using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Vpn.Presets;

/// <summary>Writes the VPN config templates of the presets: pure functions.</summary>
internal static class PresetTemplates
{
    private const string OwnOptions = "nexaloak";

    // HTTPS ports that networks commonly let through.
    private const int SitePort = 2053;
    private const int OtherSitePort = 2083;

    // Sniffing only tells the rules the protocol. Without destOverride it never changes a destination.
    private const string TlsInbounds = """
        [{
          "tag": "users", "port": "${port}", "protocol": "vless",
          "settings": { "clients": [{ "id": "${user}" }], "decryption": "none", "fallbacks": [{ "dest": "${site}" }] },
          "streamSettings": {
            "network": "tcp", "security": "tls",
            "tlsSettings": { "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] }
          },
          "sniffing": { "enabled": true }
        }]
        """;

    // What passes REALITY and is not VLESS goes to XHTTP. The PROXY protocol carries the client's address there.
    private const string RealityInbounds = """
        [{
          "tag": "vision", "port": "${port}", "protocol": "vless",
          "settings": {
            "clients": [{ "id": "${user}", "flow": "xtls-rprx-vision" }], "decryption": "none",
            "fallbacks": [{ "dest": "@xhttp-${node}-${port}", "xver": 1 }]
          },
          "streamSettings": { "network": "raw", "security": "reality" },
          "sniffing": { "enabled": true }
        }, {
          "tag": "xhttp", "listen": "@xhttp-${node}-${port}", "protocol": "vless",
          "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
          "streamSettings": { "network": "xhttp", "sockopt": { "acceptProxyProtocol": true } },
          "sniffing": { "enabled": true }
        }]
        """;

    private const string Egress = """
        {
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }, { "tag": "block", "protocol": "blackhole" }],
          "routing": {
            "rules": [
              { "type": "field", "port": "25", "outboundTag": "block" },
              { "type": "field", "protocol": ["bittorrent"], "outboundTag": "block" }
            ]
          }
        }
        """;

    /// <summary>VLESS over TLS, for V2Ray and Xray.</summary>
    /// <param name="current">The fleet's template, whose top-level NexaLoak settings are kept.</param>
    public static string Tls(JsonObject current) => Compose(JsonNode.Parse(TlsInbounds)!, current).ToJsonString(ReadableJson.Options);

    /// <summary>VLESS with Vision and with XHTTP, both behind REALITY on one port.</summary>
    /// <param name="current">The fleet's template, whose top-level NexaLoak settings are kept.</param>
    /// <param name="options">What links depend on.</param>
    /// <param name="vpnPort">The value of <c>vpn.port</c>.</param>
    public static string Reality(JsonObject current, RealityOptions options, int vpnPort)
    {
        var reality = new JsonObject
        {
            ["target"] = options.Target,
            ["serverNames"] = options.ServerNames.ToJson(),
            ["privateKey"] = "${reality}",
            ["shortIds"] = options.ShortIds.ToJson(),
        };
        if (options.MinClientVersion is not null)
        {
            reality["minClientVer"] = options.MinClientVersion;
        }

        JsonNode inbounds = JsonNode.Parse(RealityInbounds)!;
        inbounds[0]!["streamSettings"]!["realitySettings"] = reality;
        inbounds[1]!["streamSettings"]!["xhttpSettings"] = new JsonObject { ["path"] = options.Path };
        JsonObject root = Compose(inbounds, current);
        if (!options.IsOwnSite)
        {
            // Visitors of the VPN port reach the third party, so subscriptions need another one.
            root.Part(OwnOptions).Part("site")["port"] ??= vpnPort == SitePort ? OtherSitePort : SitePort;
        }

        return root.ToJsonString(ReadableJson.Options);
    }

    private static JsonObject Compose(JsonNode inbounds, JsonObject current)
    {
        JsonObject root = JsonNode.Parse(Egress)!.AsObject();
        root.Insert(0, "inbounds", inbounds);
        if (current[OwnOptions] is { } options)
        {
            root[OwnOptions] = options.DeepClone();
        }

        return root;
    }
}
