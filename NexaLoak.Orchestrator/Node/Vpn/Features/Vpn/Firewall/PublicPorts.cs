using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Vpn.Firewall;

/// <summary>Finds the ports of a VPN config that users must reach: a pure function.</summary>
internal static class PublicPorts
{
    // These always authenticate. A SOCKS port or the engine's API may rely on the firewall, and must not be opened.
    private static readonly string[] Protocols = ["vless", "vmess", "trojan", "shadowsocks", "hysteria", "wireguard", "mtproto"];

    /// <summary>The ports of the inbounds that listen beyond loopback, and that of the node's own site.</summary>
    /// <param name="document">The fleet's config.</param>
    /// <param name="port">The value of <c>vpn.port</c>.</param>
    /// <param name="address">The value of <c>${address}</c>.</param>
    public static IEnumerable<PortRange> Of(OperatorDocument document, int port, string address)
    {
        JsonObject root = document.ToJson();
        Placeholders.Fill(root, name => name switch
            {
                "port" => port.ToString(CultureInfo.InvariantCulture),
                "address" => address,
                _ => $"${{{name}}}",
            });
        return root.Items("inbounds")
            .OfType<JsonObject>()
            .Where(IsPublic)
            .SelectMany(inbound => NetworksOf(inbound).SelectMany(network => PortRange.Parse(network, $"{inbound["port"]}")))
            .Concat(PortRange.Parse("tcp", $"{Section(Section(root, "nexaloak"), "site")["port"]}"));
    }

    private static bool IsPublic(JsonObject inbound) =>
        Protocols.Contains(inbound.Text("protocol"), StringComparer.OrdinalIgnoreCase)
        && (
            inbound.Text("listen") is not { Length: > 0 } listen
            || (IPAddress.TryParse(listen, out IPAddress? ip) && !IPAddress.IsLoopback(ip))
        );

    /// <summary>Whether an inbound listens on <c>tcp</c>, <c>udp</c> or both.</summary>
    public static IEnumerable<string> NetworksOf(JsonObject inbound)
    {
        JsonObject stream = Section(inbound, "streamSettings");
        string? protocol = inbound.Text("protocol")?.ToLowerInvariant();
        string? transport = (stream.Text("method") ?? stream.Text("network"))?.ToLowerInvariant();
        bool isHttp3 = transport is "xhttp" or "splithttp" && Section(stream, "tlsSettings").List("alpn") is ["h3"];
        if (protocol is "wireguard" or "hysteria" || transport is "kcp" or "mkcp" or "quic" or "hysteria" || isHttp3)
        {
            return ["udp"];
        }

        return protocol is "shadowsocks" && Section(inbound, "settings").List("network") is { Count: > 0 } networks
            ? networks.Select(network => network.ToLowerInvariant()).Intersect(["tcp", "udp"])
            : ["tcp"];
    }

    private static JsonObject Section(JsonObject fields, string key) => fields[key] as JsonObject ?? [];
}
