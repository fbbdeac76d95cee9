using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes a profile for Clash Meta, which is YAML. So is JSON.</summary>
internal static partial class ClashProfile
{
    /// <summary>The profile. YAML lacks one thing that JSON has: a sign in two halves, as flags are written.</summary>
    public static string Write(
        IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical) => Halves().Replace(
        Of(ProfilePlan.For(ClientCore.Clash, servers, direct, mode), mode).ToJsonString(ReadableJson.Options),
        halves => string.Concat(halves.Groups[1].Captures.Concat(halves.Groups[2].Captures).Select(half => (char)ushort.Parse(half.ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture))));

    private static JsonObject Of(ProfilePlan plan, FailoverMode mode) => new()
    {
        ["mixed-port"] = 7890,
        ["mode"] = "rule",
        ["dns"] = Dns(plan.Direct),
        ["proxies"] = new JsonArray([.. plan.Servers.Select(Describe)]),
        ["proxy-groups"] = new JsonArray(
        [
            new JsonObject
            {
                ["name"] = ProfilePlan.Selector, ["type"] = "select",
                ["proxies"] = plan.Groups.Select(group => group.Name).Concat(plan.Servers.Select(server => server.Title)).ToJson(),
            },
            .. plan.Groups.Select(group => Failover(group.Name, group.Members, mode)),
        ]),
        ["rules"] = plan.Direct.Domains.Select(domain => $"DOMAIN-SUFFIX,{domain},DIRECT")
            .Concat(ProfilePlan.PrivateNetworks.Select(network => $"{NetworkRule(network)},no-resolve"))
            .Concat(plan.Direct.Networks.Select(NetworkRule))
            .Append($"MATCH,{ProfilePlan.Selector}")
            .ToJson(),
    };

    private static string NetworkRule(string network) => $"{(network.Contains(':') ? "IP-CIDR6" : "IP-CIDR")},{network},DIRECT";

    // Rules for networks, and UDP, make the app resolve names itself. Only servers and direct sites may go to the provider's resolver.
    private static JsonObject Dns(DirectSites direct) => new()
    {
        ["enable"] = true,
        ["nameserver"] = new JsonArray($"https://1.1.1.1/dns-query#{ProfilePlan.Selector}"),
        ["nameserver-policy"] = new JsonObject(direct.Domains.Select(domain => KeyValuePair.Create($"+.{domain}", (JsonNode?)"system"))),
        ["proxy-server-nameserver"] = new JsonArray("system"),
        ["direct-nameserver"] = new JsonArray("system"),
    };

    // The interval is in seconds, the timeout and the tolerance in milliseconds. A lazy group probes only while it is in use, and failed
    // connections make it probe at once. The type fallback takes the first member that works, and reserves are last.
    private static JsonObject Failover(string name, IReadOnlyList<ClientServer> members, FailoverMode mode)
    {
        bool hasReserves = members.Any(member => member.IsReserve);
        return new JsonObject
        {
            ["name"] = name, ["type"] = hasReserves ? "fallback" : "url-test",
            ["proxies"] = members.Select(server => server.Title).ToJson(),
            ["url"] = ProfilePlan.ProbeUrl, ["interval"] = mode == FailoverMode.Fast ? 8 : 40, ["timeout"] = 5_000,
            ["max-failed-times"] = 2, ["lazy"] = true,
        }.With("tolerance", hasReserves ? null : JsonValue.Create(50));
    }

    private static JsonObject Describe(ClientServer server)
    {
        var proxy = new JsonObject
        {
            ["name"] = server.Title, ["type"] = server.Protocol, ["server"] = server.Host, ["port"] = server.Port,
            [server.Protocol is "vless" or "vmess" ? "uuid" : "password"] = server.Id, ["udp"] = true,
        };
        if (server.Protocol == "shadowsocks")
        {
            return proxy.With("type", "ss").With("cipher", server.Cipher);
        }

        if (server.Protocol == "hysteria")
        {
            return proxy.With("type", "hysteria2").With("sni", server.ServerName).With("alpn", server.Alpn)
                .With("obfs", server.SalamanderPassword is "" ? "" : "salamander").With("obfs-password", server.SalamanderPassword);
        }

        proxy["network"] = server.Network == "httpupgrade" ? "ws" : server.HeaderType == "http" ? "http" : server.Network;
        proxy.With("encryption", server.Encryption == "none" ? "" : server.Encryption);
        if (server.Protocol == "vmess")
        {
            (proxy["alterId"], proxy["cipher"]) = (server.AlterId, "auto");
        }

        if (server.Flow.Length > 0)
        {
            proxy["flow"] = server.Flow;
        }

        if (server.Security != "none")
        {
            (proxy["tls"], proxy["client-fingerprint"], proxy[server.Protocol == "trojan" ? "sni" : "servername"]) = (true, server.Fingerprint, server.ServerName);
        }

        if (server.Alpn.Count > 0)
        {
            proxy["alpn"] = server.Alpn.ToJson();
        }

        if (server.Security == "reality")
        {
            // Without the last option, mihomo removes Chrome's post-quantum key share, which makes its handshake stand out.
            proxy["reality-opts"] = new JsonObject
            {
                ["public-key"] = server.PublicKey, ["short-id"] = server.ShortId, ["support-x25519mlkem768"] = true,
            };
        }

        return proxy.With($"{proxy["network"]}-opts", Transport(server));
    }

    private static JsonObject Transport(ClientServer server)
    {
        string host = server.RequestHost.Length > 0 ? server.RequestHost : server.ServerName;
        JsonObject options = [];
        switch (server.Network)
        {
            case "ws" when server.EarlyData > 0:
                (options["max-early-data"], options["early-data-header-name"]) = (server.EarlyData, "Sec-WebSocket-Protocol");
                break;
            case "httpupgrade":
                options["v2ray-http-upgrade"] = true;
                break;
        }

        return server.Network switch
        {
            "ws" or "httpupgrade" => options.With("path", server.BarePath).With("headers", new JsonObject().With("Host", host)),
            "grpc" => options.With("grpc-service-name", server.ServiceName),
            "xhttp" => options.With("path", server.Path).With("host", server.RequestHost).With("mode", server.Mode),
            _ when server.HeaderType == "http" => options.With("method", "GET").With("path", new JsonArray(server.BarePath))
                .With("headers", new JsonObject().With("Host", host.Length == 0 ? null : new JsonArray(host))),
            _ => options,
        };
    }

    // Behind a backslash of its own it is no escape.
    [GeneratedRegex(@"(?<=(?<!\\)(?:\\\\)*)\\u(D[89AB][0-9A-F]{2})\\u(D[C-F][0-9A-F]{2})", RegexOptions.IgnoreCase)]
    private static partial Regex Halves();
}
