using System.Globalization;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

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
        return root
            .Inbounds.Where(inbound => Protocols.Contains(inbound.Protocol) && inbound.Listener is { Address: not null, IsLocal: false })
            .SelectMany(inbound => inbound.Ports)
            .Concat(PortRange.Parse("tcp", $"{SiteOptions.PortIn(root)}"));
    }
}
