using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes a profile for sing-box 1.12 or later: all traffic goes through a server that answers.</summary>
internal static class SingBoxProfile
{
    /// <summary>By how much another member must be faster to replace one that works. No distance makes such a difference.</summary>
    public const int ToleranceMs = 3_000;

    /// <summary>Marks its probes, which servers answer late on reserves. Other cores would count that as a failure.</summary>
    public const string ProbeQuery = "s";

    // From this version on, the TLS handshake timeout of 15 s can be shortened. Earlier ones refuse the option.
    private static readonly Version HandshakeTimeoutSince = new(1, 14);

    /// <summary>The profile.</summary>
    /// <param name="servers">All entries, the best first.</param>
    /// <param name="direct">The operator's list.</param>
    /// <param name="mode">How often the app probes.</param>
    /// <param name="version">The version of the app's core, if it is known.</param>
    /// <param name="opensCache">Whether the profile must open the cache file. The official apps always do.</param>
    /// <param name="updateHosts">The <see cref="ProfilePlan.UpdateHosts"/>.</param>
    public static JsonObject Of(
        IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical, Version? version = null,
        bool opensCache = true, IReadOnlyList<string>? updateHosts = null)
    {
        ProfilePlan plan = ProfilePlan.For(ClientCore.SingBox, servers, direct, mode) with { UpdateHosts = updateHosts ?? [] };
        return new JsonObject
        {
            ["log"] = new JsonObject { ["level"] = "warn" },
            ["dns"] = SingBoxRouting.Dns(plan),
            ["inbounds"] = new JsonArray(new JsonObject
            {
                ["type"] = "tun", ["address"] = new JsonArray("172.19.0.1/30", "fdfe:dcba:9876::1/126"), ["auto_route"] = true, ["strict_route"] = true,
            }),
            ["outbounds"] = new JsonArray(
            [
                new JsonObject
                {
                    ["type"] = "selector", ["tag"] = ProfilePlan.Selector, ["interrupt_exist_connections"] = true,
                    ["outbounds"] = plan.Groups.Select(group => group.Name).ToJson(),
                },
                .. plan.Groups.Select(group => Failover(group.Name, group.Members, mode)),
                .. plan.Servers.Select(server => Describe(server, version >= HandshakeTimeoutSince)),
                new JsonObject { ["type"] = "direct", ["tag"] = SingBoxRouting.Direct },
            ]),
            ["route"] = SingBoxRouting.Route(plan),

            // Programs that keep a placeholder address then survive a restart of the tunnel.
            ["experimental"] = new JsonObject
            {
                ["cache_file"] = new JsonObject { ["store_fakeip"] = true }.With("enabled", opensCache ? true : null),
            },
        };
    }

    // sing-box skips a success that is younger than the interval, so it probes every 36 s, or 8 s. A probe that hangs takes 15 s more.
    // It stops probing after the idle timeout, and begins again with the next request.
    private static JsonObject Failover(string name, IReadOnlyList<ClientServer> members, FailoverMode mode)
    {
        (string interval, string idle) = mode == FailoverMode.Fast ? ("4s", "2m") : ("18s", "1m");
        return new JsonObject
        {
            ["type"] = "urltest", ["tag"] = name, ["outbounds"] = members.Select(server => server.Title).ToJson(),
            ["url"] = $"{ProfilePlan.ProbeUrl}?{ProbeQuery}", ["interval"] = interval, ["idle_timeout"] = idle,

            // sing-box has no priorities. It takes the first member that works, and keeps it unless it is much slower than another.
            ["tolerance"] = ToleranceMs,
        };
    }

    private static JsonObject Describe(ClientServer server, bool hasHandshakeTimeout)
    {
        if (server.Protocol == "hysteria")
        {
            return Hysteria(server);
        }

        var outbound = new JsonObject
        {
            ["type"] = server.Protocol, ["tag"] = server.Title, ["server"] = server.Host, ["server_port"] = server.Port,
            [server.Protocol is "vless" or "vmess" ? "uuid" : "password"] = server.Secret,
        };

        // Over TLS, sing-box's default for VMess is no encryption, which Xray refuses.
        return outbound.With("security", server.Protocol == "vmess" ? "aes-128-gcm" : "").With("method", server.Cipher)
            .With("flow", server.Flow).With("tls", Tls(server)?.With("handshake_timeout", hasHandshakeTimeout ? "5s" : ""))
            .With("transport", Transport(server));
    }

    // QUIC has no uTLS, and its own handshake timeout.
    private static JsonObject Hysteria(ClientServer server) => new JsonObject
    {
        ["type"] = "hysteria2", ["tag"] = server.Title, ["server"] = server.Host, ["server_port"] = server.Port, ["password"] = server.Id,
        ["tls"] = new JsonObject { ["enabled"] = true, ["server_name"] = server.ServerName }.With("alpn", server.Alpn),
    }.With("obfs", server.SalamanderPassword is ""
        ? null
        : new JsonObject { ["type"] = "salamander", ["password"] = server.SalamanderPassword });

    private static JsonObject? Tls(ClientServer server)
    {
        var tls = new JsonObject
        {
            ["enabled"] = true, ["server_name"] = server.ServerName,
            ["utls"] = new JsonObject { ["enabled"] = true, ["fingerprint"] = server.Fingerprint },
        };
        return server.Security switch
        {
            "tls" => tls.With("alpn", server.Alpn).With("record_fragment", server.Fragment is null ? null : true),
            "reality" =>
                tls.With("reality", new JsonObject { ["enabled"] = true, ["public_key"] = server.PublicKey, ["short_id"] = server.ShortId }),
            _ => null,
        };
    }

    private static JsonObject? Transport(ClientServer server)
    {
        // Xray's default. That of sing-box is the address, by which no reverse proxy finds the site.
        string host = server.RequestHost.Length > 0 ? server.RequestHost : server.ServerName;
        JsonObject transport = new JsonObject { ["type"] = server.Network }.With("path", server.BarePath);
        if (server is { Network: "ws", EarlyData: > 0 })
        {
            (transport["max_early_data"], transport["early_data_header_name"]) = (server.EarlyData, "Sec-WebSocket-Protocol");
        }

        return server.Network switch
        {
            "grpc" => transport.With("service_name", server.ServiceName),
            "ws" => transport.With("headers", new JsonObject().With("Host", host)),
            "httpupgrade" => transport.With("host", host),
            _ when server.HeaderType == "http" => transport.With("type", "http").With("method", "GET").With("host", host),
            _ => null,
        };
    }
}
