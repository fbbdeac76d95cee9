using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Refuses entries that cannot work, or that may depend on a setting that we do not know. Pure functions.</summary>
internal static class LinkRules
{
    // The keys that a link carries or that do not concern the client. externalProxy and "settings" come from 3x-ui; no engine reads them.
    private const string StreamKeys = "network security sockopt finalmask address port externalProxy";
    private const string RealityKeys =
        "show masterKeyLog target dest type xver serverNames privateKey minClientVer maxClientVer maxTimeDiff shortIds mldsa65Seed "
        + "limitFallbackUpload limitFallbackDownload fingerprint serverName password publicKey shortId mldsa65Verify spiderX settings "
        + "minClient maxClient";

    private const int MinSalamanderLength = 4;

    private static readonly Dictionary<string, string> TransportKeys = new(StringComparer.Ordinal)
    {
        ["tcp"] = "header acceptProxyProtocol connectionReuse",
        ["ws"] = "path host headers acceptProxyProtocol heartbeatPeriod maxEarlyData earlyDataHeaderName connectionReuse",
        ["httpupgrade"] = "path host headers acceptProxyProtocol",
        ["grpc"] =
            "serviceName authority multiMode idle_timeout health_check_timeout permit_without_stream initial_windows_size user_agent",
        ["kcp"] =
            "header seed mtu tti uplinkCapacity downlinkCapacity congestion readBufferSize writeBufferSize cwndMultiplier maxSendingWindow",
        ["http"] = "host path",
        ["quic"] = "security key header",
        ["hysteria"] = "version auth udpIdleTimeout masquerade congestion up down udphop",
    };

    /// <summary>Why the engine cannot serve the fleet's users through a client of an inbound; <c>null</c> if it can.</summary>
    public static string? WhyNoAccount(Inbound inbound, JsonObject client, ServerEngine engine)
    {
        string protocol = inbound.Protocol;
        string key = UserSeat.KeyOf(protocol);
        return protocol switch
        {
            not ("vless" or "vmess" or "trojan" or "shadowsocks" or "hysteria") =>
                "${user} works only with VLESS, VMess, Trojan, Shadowsocks and Hysteria2",
            "hysteria" when !engine.IsXray => "V2Ray has no Hysteria2. Install Xray with 'nexaloak vpn engine install'",
            _ when client.Text(key)?.StartsWith("${", StringComparison.Ordinal) != true => $"${{user}} must be the client's \"{key}\"",

            // Xray's test of the config misses these, and the engine then fails to start.
            "hysteria" when inbound.Transport.Name != "hysteria" || !inbound.IsTls =>
                "Hysteria2 needs \"network\": \"hysteria\" and \"security\": \"tls\" in streamSettings",
            "hysteria" when TransportReader.SalamanderPasswordOf(inbound) is { Length: < MinSalamanderLength } =>
                $"Salamander needs a password of at least {MinSalamanderLength} characters",
            "shadowsocks" when !engine.IsXray => "V2Ray serves only one Shadowsocks user per port. Use Xray, or another protocol",
            "shadowsocks" when Shadowsocks2022.CipherOf(inbound) is [_, ..] cipher => WhyNo2022Account(inbound, client, cipher),
            "shadowsocks" when ShadowsocksCiphers.NameOf(client.Text("method")) is null =>
                "${user} needs the method aes-128-gcm, aes-256-gcm, chacha20-ietf-poly1305 or xchacha20-ietf-poly1305. "
                    + "For Shadowsocks 2022, set the method in the inbound's settings instead",
            _ => null,
        };
    }

    /// <summary>Checks the protocol and the client.</summary>
    /// <exception cref="NotSupportedException">They cannot work.</exception>
    public static void CheckAccount(Inbound inbound, JsonObject client, ServerEngine engine) =>
        Refuse(WhyNoAccount(inbound, client, engine));

    /// <summary>Checks a finished entry.</summary>
    /// <exception cref="NotSupportedException">It may not work.</exception>
    public static void Check(ClientServer server, Inbound inbound, Inbound listener, ServerEngine engine)
    {
        if (server.Network != "xhttp")
        {
            Refuse(
                TransportKeys.TryGetValue(server.Network, out string? keys)
                    ? UnknownKey(inbound.TransportSettings, keys)
                    : $"the transport '{FleetRules.ToText(server.Network)}' is not supported"
            );
        }

        foreach (Inbound part in (Inbound[])[inbound, listener])
        {
            JsonObject security = part.SecuritySettings;
            Refuse(UnknownKey(part.Stream, StreamKeys));
            Refuse(part.Security == "reality" ? UnknownKey(security, RealityKeys) : null);
            Refuse(security["verifyClientCertificate"]?.ToString() == "true" ? "a link cannot carry a client certificate" : null);
        }

        Refuse(UnknownMask(server));
        Refuse(WhyUnusable(server, engine));
        Refuse(
            server.Protocol == "shadowsocks" && !inbound.Networks.Contains("tcp") ? "apps need TCP. Set \"network\": \"tcp,udp\"" : null
        );
        Refuse(
            !ClientCore.All.Any(core => core.CanUse(server)) && server.MaxClientVersion is not null
                ? "minClientVer and maxClientVer admit no current app. Remove maxClientVer"
                : null
        );
    }

    private static string? WhyNo2022Account(Inbound inbound, JsonObject client, string cipher) =>
        !Shadowsocks2022.HasUsers(cipher) ? "Shadowsocks 2022 has users only with 2022-blake3-aes-128-gcm or 2022-blake3-aes-256-gcm"
        : Shadowsocks2022.ServerKeyOf(inbound) is null
            ? "Shadowsocks 2022 needs a server key as the password of its settings. Create one with 'openssl rand -base64 32'"
        : client.Text("method") is [_, ..] || client["address"] is not null
            ? "a client of Shadowsocks 2022 has no method or address. Remove it"
        : null;

    private static string? WhyUnusable(ClientServer server, ServerEngine engine) =>
        server switch
        {
            { Protocol: "shadowsocks" } and not { Network: "tcp", HeaderType: "", Security: "none", FinalMask: "" } =>
                "an ss:// link cannot carry a transport or TLS. Remove streamSettings",
            { Network: "hysteria", Protocol: not "hysteria" } => "the transport 'hysteria' is not supported with another protocol",
            { Network: "hysteria", Alpn: not ["h3"] } => "it needs HTTP/3. Add \"h3\" to tlsSettings.alpn",
            { Network: "hysteria", FinalMask: not "" } =>
                "the only mask that a hysteria2:// link can carry is Salamander, with a password and no other setting",
            { Flow: not "" } and not { Protocol: "vless", Flow: "xtls-rprx-vision" } =>
                "the only supported flow is VLESS's xtls-rprx-vision",
            { Flow: not "", Encryption: "none" } and not { Network: "tcp", HeaderType: "", Security: not "none" } =>
                "Vision needs plain TCP with TLS or REALITY, or VLESS encryption. Remove the flow",
            { Security: "reality", Network: not ("tcp" or "xhttp" or "grpc") } => "REALITY carries only raw, xhttp and grpc",
            { Security: "reality", ServerName: "" } => "realitySettings.serverNames has no name. Add one",
            { Network: "grpc" or "http", Alpn.Count: > 0 } when !server.Alpn.Contains("h2") =>
                "it needs HTTP/2. Add \"h2\" to tlsSettings.alpn",
            { Network: "http", Security: "none" } => "the transport h2 needs TLS",
            { Network: "ws" or "httpupgrade" } when server.Path != server.BarePath && (!engine.IsXray || server.EarlyData == 0) =>
                "the engine never matches a path with a query, except for Xray's ?ed=NUMBER. Remove the query",
            _ => null,
        };

    // Both ends of these masks take the same settings. Others differ by side, or hold the server's secrets.
    private static string? UnknownMask(ClientServer server) =>
        (server.FinalMask.Length == 0 ? [] : UserLists.Read(server.FinalMask))
            .SelectMany(list => list.Value!.AsArray())
            .Select(mask => (mask as JsonObject)?.Text("type")?.ToLowerInvariant() ?? "")
            .FirstOrDefault(type => type.Split('-')[0] is not ("mkcp" or "header" or "salamander" or "sudoku"))
            is { } unknown
            ? $"the finalmask type '{FleetRules.ToText(unknown)}' is not supported"
            : null;

    // The engines ignore the settings of transports and securities that are not in use.
    private static string? UnknownKey(JsonObject fields, string known) =>
        fields
            .Where(field => field.Value is not null && !field.Key.EndsWith("Settings", StringComparison.OrdinalIgnoreCase))
            .Select(field => field.Key)
            .Except(known.Split(' '), StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault()
            is { } key
            ? $"the setting '{FleetRules.ToText(key)}' is unknown, and clients may need it. Correct or remove it"
            : null;

    private static void Refuse(string? reason)
    {
        if (reason is not null)
        {
            throw new NotSupportedException(reason);
        }
    }
}
