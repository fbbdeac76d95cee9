using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes a profile for Clash Meta, which is YAML. So is JSON.</summary>
internal static partial class ClashProfile
{
    // Clash Verge accepts no compression, and indentation would take a third of what passes a freeze.
    private static readonly JsonSerializerOptions Unindented = new(ReadableJson.Options) { IndentSize = 0 };

    /// <summary>The profile. YAML lacks one thing that JSON has: a sign in two halves, as flags are written.</summary>
    public static string Write(
        IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical, ClientCore? core = null,
        bool hasLocalProxy = true, IReadOnlyList<string>? updateHosts = null) => Halves().Replace(
        Of(ProfilePlan.For(core ?? ClientCore.Clash, servers, direct, mode) with { UpdateHosts = updateHosts ?? [] },
                mode, core == ClientCore.Stash)
            .With("mixed-port", hasLocalProxy ? 7890 : null).ToJsonString(Unindented),
        halves => string.Concat(halves.Groups[1].Captures.Concat(halves.Groups[2].Captures).Select(half => (char)ushort.Parse(half.ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture))));

    private static JsonObject Of(ProfilePlan plan, FailoverMode mode, bool isStash) => new JsonObject
    {
        ["mode"] = "rule",
        ["profile"] = new JsonObject { ["store-fake-ip"] = true, ["store-selected"] = true },
        ["ipv6"] = true,
        ["dns"] = isStash ? StashDns(plan) : Dns(plan.Direct),
        ["proxies"] = new JsonArray([.. plan.Servers.Select(Describe).Select(proxy => isStash ? ForStash(proxy) : proxy)]),
        ["proxy-groups"] = new JsonArray(
        [
            new JsonObject
            {
                ["name"] = ProfilePlan.Selector, ["type"] = "select",
                ["proxies"] = plan.Groups.Select(group => group.Name).ToJson(),
            },
            .. plan.Groups.Select(group => Failover(group.Name, group.Members, mode)),
        ]),
        ["rules"] = plan.Direct.Domains.Select(domain => $"DOMAIN-SUFFIX,{domain},DIRECT")
            .Concat(plan.UpdateHosts.Select(host => $"DOMAIN,{host},{ProfilePlan.Auto}"))
            .Concat(ProfilePlan.PrivateNetworks.Select(network => $"{NetworkRule(network)},no-resolve"))
            .Concat(plan.Direct.Networks.Select(NetworkRule))
            .Append($"MATCH,{ProfilePlan.Selector}")
            .ToJson(),
    }.With("sniffer", isStash ? null : Ipv6Sniffer());

    // A program with its own resolver connects to a site's IPv6 address, which the server may not reach. This sends the name instead.
    private static JsonObject Ipv6Sniffer() => new()
    {
        ["enable"] = true, ["override-destination"] = true, ["skip-dst-address"] = new JsonArray("0.0.0.0/0"),
        ["sniff"] = new JsonObject { ["TLS"] = new JsonObject(), ["HTTP"] = new JsonObject() },
    };

    private static string NetworkRule(string network) => $"{(network.Contains(':') ? "IP-CIDR6" : "IP-CIDR")},{network},DIRECT";

    // Rules for networks, and UDP, make the app resolve names itself. Only servers and direct sites may go to the provider's resolver.
    // With placeholder addresses, the machine that connects to a site chooses between IPv4 and IPv6.
    private static JsonObject Dns(DirectSites direct) => new()
    {
        ["enable"] = true,
        ["ipv6"] = true,
        ["enhanced-mode"] = "fake-ip",
        ["fake-ip-filter"] = ProfilePlan.LocalDomains.Select(domain => $"+.{domain}").ToJson(),
        ["nameserver"] = new JsonArray($"https://1.1.1.1/dns-query#{ProfilePlan.Selector}"),
        ["nameserver-policy"] = AskSystem(direct.Domains),
        ["proxy-server-nameserver"] = new JsonArray("system"),
        ["direct-nameserver"] = new JsonArray("system"),
    };

    // Stash has no resolver for servers, and sends queries through the tunnel only by its rules.
    private static JsonObject StashDns(ProfilePlan plan) => new()
    {
        ["follow-rule"] = true,
        ["nameserver"] = new JsonArray("https://1.1.1.1/dns-query"),
        ["nameserver-policy"] = AskSystem(
            plan.Direct.Domains.Union(plan.Servers.Select(server => server.Host).Where(host => !IPAddress.TryParse(host, out _)))),
    };

    private static JsonObject AskSystem(IEnumerable<string> domains) =>
        new(domains.Select(domain => KeyValuePair.Create($"+.{domain}", (JsonNode?)"system")));

    // Stash has its own names for these settings, and takes the probe's URL from each proxy.
    private static JsonObject ForStash(JsonObject proxy)
    {
        if (proxy.Text("type") == "hysteria2")
        {
            proxy["auth"] = proxy.Text("password");
            proxy.Remove("password");
        }

        return proxy.With("sni", proxy.Text("servername") ?? "").With("benchmark-url", ProfilePlan.ProbeUrl);
    }

    // The interval is in seconds, and the timeout in milliseconds. A lazy group probes only while it is in use, and failed connections
    // make it probe at once. The type fallback takes the first member that works.
    private static JsonObject Failover(string name, IReadOnlyList<ClientServer> members, FailoverMode mode) => new()
    {
        ["name"] = name, ["type"] = "fallback", ["proxies"] = members.Select(server => server.Title).ToJson(),
        ["url"] = ProfilePlan.ProbeUrl, ["interval"] = mode == FailoverMode.Fast ? 8 : 40, ["timeout"] = 5_000,
        ["max-failed-times"] = 2, ["lazy"] = true, ["hidden"] = true,
    };

    private static JsonObject Describe(ClientServer server)
    {
        var proxy = new JsonObject
        {
            ["name"] = server.Title, ["type"] = server.Protocol, ["server"] = server.Host, ["port"] = server.Port,
            [server.Protocol is "vless" or "vmess" ? "uuid" : "password"] = server.Secret, ["udp"] = true,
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
