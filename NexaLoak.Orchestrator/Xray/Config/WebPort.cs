using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>A port on which a VPN config lets web requests reach the node. Each has the probe page.</summary>
/// <param name="Port">The port.</param>
/// <param name="IsTls">Whether connections begin with TLS.</param>
/// <param name="IsPublic">Whether other machines can connect.</param>
/// <param name="HasSubscriptions">Whether it serves subscriptions.</param>
internal sealed record WebPort(int Port, bool IsTls, bool IsPublic, bool HasSubscriptions)
{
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
        foreach (Inbound inbound in document.Inbounds)
        {
            // REALITY passes visitors on untouched, so its port serves what the TLS inbound behind it serves.
            Inbound web = inbound.TargetInbound is { IsTls: true } behind ? behind : inbound;
            if (SiteInbounds.ForwardsTls(web) || web.CanFallBack)
            {
                ports.Add(Of(inbound, web, vpnPort, address));
            }
        }

        if (SiteOptions.PortIn(document) is > 0 and var own)
        {
            IPAddress listener = ListenerAt((FleetOptions.Find(document, "site") as JsonObject)?.Text("listen"));
            ports.Add(new WebPort(own, IsTls: true, IsPublic: true, HasSubscriptions: true) { Listener = listener, HasSite = true });
        }

        return [.. ports.OrderBy(one => (one.IsReserve, one.Port == 443 ? 0 : one.Port))];
    }

    private static WebPort Of(Inbound inbound, Inbound web, int vpnPort, string address)
    {
        bool hasSite = SiteInbounds.ForwardsTls(web) || SiteInbounds.FallsBack(web);
        bool isTls = hasSite || web.IsTls;
        bool isPublic = inbound.Listener.IsOpenAt(address);
        int port = inbound.Listener.IsSocket ? 0 : PortOf(inbound.PortText, vpnPort);
        var own = new WebPort(port, isTls, isPublic, hasSite || (isTls && web.Seats.Any()))
        {
            Listener = inbound.Listener.OwnAddress ?? IPAddress.Loopback,
            HasSite = hasSite,
            IsReserve = inbound.IsReserve,
            ForeignName = ForeignNameOf(inbound),
            Http2Rival = SiteInbounds.Http2Rival(web),
        };

        // A reverse proxy on this server passes the connections on. One with an address of its own is not where the domain leads.
        return ClientPath.ProxyOf(inbound) is { } proxy && proxy["port"] is not null && proxy["address"] is null
            ? own with
            {
                Port = PortOf($"{proxy["port"]}", vpnPort),
                IsPublic = true,
                Listener = ListenerAt(address),
                IsTls = isTls || proxy.Text("security") == "tls",
            }
            : own;
    }

    private static string? ForeignNameOf(Inbound inbound) =>
        inbound.HasThirdPartyTarget
            ? inbound.SecuritySettings.List("serverNames")?.FirstOrDefault(name => Uri.CheckHostName(name) == UriHostNameType.Dns)
            : null;

    private static IPAddress ListenerAt(string? listen) => Config.Listener.Parse(listen).OwnAddress ?? IPAddress.Loopback;

    // Of several ports, vpn.port if it is among them, or else the first.
    private static int PortOf(string ports, int vpnPort)
    {
        PortRange[] ranges = [.. PortRange.Parse("tcp", ports.Replace("${port}", $"{vpnPort}", StringComparison.Ordinal))];
        return ranges.Any(range => range.Contains(vpnPort)) ? vpnPort : ranges.FirstOrDefault()?.First ?? 0;
    }
}
