using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>Writes the VPN config templates of the presets: pure functions.</summary>
internal static class PresetTemplates
{
    private const string OwnOptions = "nexaloak";
    private const int HttpsPort = 443;

    private const string TlsInbounds = """
        [{
          "tag": "users", "port": "${port}", "protocol": "vless",
          "settings": { "clients": [{ "id": "${user}" }], "decryption": "none", "fallbacks": [{ "dest": "${site}" }] },
          "streamSettings": {
            "network": "tcp", "security": "tls",
            "tlsSettings": { "alpn": ["h2", "http/1.1"], "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] }
          }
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
          "streamSettings": { "network": "raw", "security": "reality" }
        }, {
          "tag": "xhttp", "listen": "@xhttp-${node}-${port}", "protocol": "vless",
          "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
          "streamSettings": { "network": "xhttp", "sockopt": { "acceptProxyProtocol": true } }
        }]
        """;

    // REALITY's target. It gets every client that REALITY does not admit: sing-box and Clash as users, and all others as visitors.
    private const string TlsBehindReality = """
        {
          "tag": "tls", "listen": "@tls-${node}-${port}", "protocol": "vless",
          "settings": {
            "clients": [{ "id": "${user}", "flow": "xtls-rprx-vision" }], "decryption": "none", "fallbacks": [{ "dest": "${site}" }]
          },
          "streamSettings": {
            "network": "raw", "security": "tls", "sockopt": { "acceptProxyProtocol": true },
            "tlsSettings": { "alpn": ["h2", "http/1.1"], "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] }
          }
        }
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
    /// <param name="vpnPort">The value of <c>vpn.port</c>.</param>
    public static string Tls(JsonObject current, int vpnPort = HttpsPort)
    {
        JsonArray inbounds = JsonNode.Parse(TlsInbounds)!.AsArray();
        Inbound[] known = [.. current.Inbounds];

        // Reserves that were added to this preset stay when it is applied again.
        if (
            AddedReserves.AreIn(current)
            && known.Where(one => !one.IsReserve).Select(KindOf).SequenceEqual([KindOf(new Inbound(inbounds[0]!.AsObject()))])
        )
        {
            Array.ForEach(Array.FindAll(known, one => one.IsReserve), reserve => inbounds.Add(reserve.Json.DeepClone()));
        }

        return Compose(inbounds, current, vpnPort);
    }

    /// <summary>VLESS with Vision and with XHTTP behind REALITY, and ordinary TLS if the target is the fleet's own, on one port.</summary>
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

        JsonArray inbounds = JsonNode.Parse(RealityInbounds)!.AsArray();
        new Inbound(inbounds[0]!.AsObject()).Stream["realitySettings"] = reality;
        new Inbound(inbounds[1]!.AsObject()).Stream["xhttpSettings"] = new JsonObject { ["path"] = options.Path };
        if (options.IsOwnSite)
        {
            JsonNode tls = JsonNode.Parse(TlsBehindReality)!;
            (reality["target"], reality["xver"]) = (new Inbound(tls.AsObject()).Listener.Text, 1);
            inbounds.Add(tls);
        }
        else
        {
            inbounds[0]![OwnOptions] = new JsonObject { ["site"] = true };
        }

        if (options.HasReserves)
        {
            PresetReserves.AddTo(inbounds, options, vpnPort);
        }

        return Compose(inbounds, current, vpnPort);
    }

    private static string Compose(JsonNode inbounds, JsonObject current, int vpnPort)
    {
        JsonObject root = JsonNode.Parse(Egress)!.AsObject();
        root.Insert(0, "inbounds", inbounds);
        foreach (Inbound inbound in root.Inbounds)
        {
            inbound.Json["sniffing"] = Sniffing.ForRouting();
            KeepPaths(inbound, current);
        }

        if (current[OwnOptions] is { } options)
        {
            root[OwnOptions] = options.DeepClone();
        }

        KeepUrls(root, current, vpnPort);
        return root.ToJsonString(ReadableJson.Options);
    }

    // Paths are kept if the same preset is applied again. Another config may have used the tag for something else.
    private static void KeepPaths(Inbound inbound, JsonObject current)
    {
        Inbound? same = current.Inbounds.FirstOrDefault(old => KindOf(old) == KindOf(inbound));
        if (same is not null && FleetOptions.Find(same.Json, ClientPath.Key) is { } paths)
        {
            inbound.Json.Part(OwnOptions)[ClientPath.Key] = paths.DeepClone();
        }
    }

    private static (string, string, string) KindOf(Inbound inbound) => (inbound.Tag, inbound.Transport.Name, inbound.Security);

    // If the URLs have the port of an inbound that the preset removes, the site takes it over. A reverse proxy's port is not free.
    private static void KeepUrls(JsonObject next, JsonObject current, int vpnPort)
    {
        WebPort[] held = [.. WebPort.In(current, vpnPort, address: "").Where(one => one is { Port: > 0, IsPublic: true })];
        int?[] inUrls = [Array.Find(held, one => one.HasSite)?.Port, Array.Find(held, one => one.HasSubscriptions)?.Port];
        Func<int, bool> isTaken = InboundPorts.In(next);
        if (
            SiteOptions.PortIn(next) == 0
            && !current.Inbounds.Any(inbound => ClientPath.ProxyOf(inbound) is not null)
            && Array.Find(inUrls, port => port is { } number && number != vpnPort && !isTaken(number)) is { } lost
        )
        {
            next.Part(OwnOptions).Part("site")["port"] = lost;
        }
    }
}
