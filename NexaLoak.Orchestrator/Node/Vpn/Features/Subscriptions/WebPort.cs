using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>A port on which a VPN config lets web requests reach the node. Each has the probe page.</summary>
/// <param name="Port">The port.</param>
/// <param name="IsTls">Whether connections begin with TLS.</param>
/// <param name="IsPublic">Whether other machines can connect.</param>
/// <param name="HasSubscriptions">Whether it serves subscriptions.</param>
internal sealed record WebPort(int Port, bool IsTls, bool IsPublic, bool HasSubscriptions)
{
    private static readonly string[] ThisMachine = ["/", "@", "127.", "::1", "localhost"];

    /// <summary>The address at which the server itself reaches the port.</summary>
    public IPAddress Listener { get; init; } = IPAddress.Loopback;

    /// <summary>Whether it leads to the node's site, which on a voter also serves the admin name.</summary>
    public bool HasSite { get; init; }

    /// <summary>The operator's fallback that takes HTTP/2 requests from the node; <c>null</c> for none.</summary>
    public string? Http2Rival { get; init; }

    /// <summary>The name of the other site that REALITY imitates here; <c>null</c> for none.</summary>
    public string? ForeignName { get; init; }

    // A firewall may close a reserve's port, so URLs do not use it.
    private bool IsReserve { get; init; }

    /// <summary>All of a config: port 443 first, the others in ascending order, and reserves last. A pure function.</summary>
    /// <param name="document">The operator's config, with or without its placeholders filled in.</param>
    /// <param name="vpnPort">The value of <c>vpn.port</c>.</param>
    /// <param name="address">The server's address, which counts as public even if it is a loopback address.</param>
    public static IReadOnlyList<WebPort> In(JsonObject document, int vpnPort, string address)
    {
        var ports = new List<WebPort>();
        foreach (JsonObject inbound in document.Items("inbounds").OfType<JsonObject>())
        {
            // REALITY passes visitors on untouched, so its port serves what the TLS inbound behind it serves.
            JsonObject web = RealityTarget.InboundOf(document, inbound) is { } behind && PageFallback.IsTls(behind) ? behind : inbound;
            if (SiteInbounds.ForwardsTls(web) || PageFallback.CanHave(web))
            {
                ports.Add(Of(inbound, web, vpnPort, address) with { ForeignName = ForeignNameOf(document, inbound) });
            }
        }

        if (SiteOptions.PortIn(document) is > 0 and var own)
        {
            IPAddress listener = ListenerAt((FleetOptions.Find(document, "site") as JsonObject)?.Text("listen"));
            ports.Add(new WebPort(own, IsTls: true, IsPublic: true, HasSubscriptions: true) { Listener = listener, HasSite = true });
        }

        return [.. ports.OrderBy(one => (one.IsReserve, one.Port == 443 ? 0 : one.Port))];
    }

    private static WebPort Of(JsonObject inbound, JsonObject web, int vpnPort, string address)
    {
        bool hasSite = SiteInbounds.ForwardsTls(web) || SiteInbounds.FallsBack(web);
        bool isTls = hasSite || PageFallback.IsTls(web);
        bool isPublic = inbound.Text("listen") is not { } listen || listen == address || !ThisMachine.Any(listen.StartsWith);
        var own = new WebPort(PortOf(inbound, vpnPort), isTls, isPublic, hasSite || (isTls && InboundParser.SeatsOf(web).Any()))
        {
            Listener = ListenerAt(inbound.Text("listen")),
            HasSite = hasSite,
            IsReserve = FleetOptions.IsReserve(inbound),
            Http2Rival = SiteInbounds.Http2Rival(web),
        };

        // A reverse proxy on this server passes the connections on. One with an address of its own is not where the domain leads.
        return ClientPath.ProxyOf(inbound) is { } proxy && proxy["port"] is not null && proxy["address"] is null
            ? own with
            {
                Port = PortOf(proxy, vpnPort),
                IsPublic = true,
                Listener = ListenerAt(address),
                IsTls = isTls || proxy.Text("security") == "tls",
            }
            : own;
    }

    private static string? ForeignNameOf(JsonObject document, JsonObject inbound) =>
        RealityTarget.IsThirdParty(document, inbound)
            ? SecurityReader.SettingsOf(inbound).List("serverNames")?.FirstOrDefault(name => Uri.CheckHostName(name) == UriHostNameType.Dns)
            : null;

    private static IPAddress ListenerAt(string? listen) =>
        IPAddress.TryParse(listen, out IPAddress? address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)
            ? address
            : IPAddress.Loopback;

    // Of several ports, vpn.port if it is among them, or else the first. 0 for a Unix socket.
    private static int PortOf(JsonObject inbound, int vpnPort)
    {
        string text = $"{inbound["port"]}".Replace("${port}", vpnPort.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
        int[][] ranges = [.. text.Split(',').Select(range => range.Split('-').Select(Parse).ToArray())];
        return ranges.Any(ends => ends[0] <= vpnPort && vpnPort <= ends[^1]) ? vpnPort : ranges[0][0];
    }

    private static int Parse(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int port) ? port : 0;
}
