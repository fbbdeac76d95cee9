using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Turns the operator's config into that of one server's engine.</summary>
/// <param name="Engine">The engine that it is for.</param>
/// <param name="Installed">The value of <c>vpn.engine</c>.</param>
/// <param name="Port">The value of <c>vpn.port</c>.</param>
/// <param name="Address">The server's address.</param>
/// <param name="Sockets">Its sockets.</param>
/// <param name="CheckUser">The UUID with which it checks its engine.</param>
/// <param name="Page">The probe page's path.</param>
internal sealed record ServerConfig(
    EngineKind Engine,
    EngineKind Installed,
    int Port,
    string Address,
    ServerSockets Sockets,
    string CheckUser,
    string Page
)
{
    public required SiteNames Site { get; init; }

    public required Func<string[]> Certificates { get; init; }

    /// <summary>The names that lead connected users to the site.</summary>
    public required IReadOnlyList<string> RoutedNames { get; init; }

    /// <summary>The addresses of the machine's interfaces.</summary>
    public required IReadOnlyList<IPAddress> Machine { get; init; }

    /// <summary>On a private server, the voters. It would show its address to the network of an entry server.</summary>
    public IReadOnlyList<IPAddress>? OnlyPeers { get; init; }

    public bool HasSecondaryAddress { get; init; }

    private IReadOnlyList<string> Omitted { get; init; } = [];

    private bool LacksTuning { get; init; }

    private bool LacksSiteRoutes { get; init; }

    /// <summary>As earlier releases wrote it, the latest first.</summary>
    /// <param name="omitted">The tags of the inbounds whose spelling those did not know, and of the probe routes that they lacked.</param>
    public ServerConfig[] Earlier(IReadOnlyList<string> omitted)
    {
        ServerConfig last = this with { Omitted = omitted };
        return [last, last with { LacksTuning = true }, last with { LacksTuning = true, LacksSiteRoutes = true }];
    }

    /// <summary>Changes a config whose placeholders are filled in. <see cref="UserLists"/> then writes it with the users.</summary>
    /// <param name="root">The config.</param>
    /// <param name="ruleUsers">The users that its rules name.</param>
    /// <param name="geoFiles">The geo files that the fleet delivers with it.</param>
    /// <param name="inside">The networks that users must not reach.</param>
    public void AddTo(JsonObject root, IEnumerable<string> ruleUsers, IReadOnlyCollection<GeoFile> geoFiles, IReadOnlyList<string> inside)
    {
        AdaptListeners(root);
        SiteRoute route = RouteToSite(root);
        Inbound[] beforeSite = LacksSiteRoutes ? [] : [.. root.Inbounds.Where(SiteInbounds.FallsBack)];
        SiteMerger.Add(root, Sockets, Page, Certificates, Site);
        UserSeat.SetApart(root);
        string[] seats = [.. UserSeat.In(root).Select(seat => seat.Inbound).Distinct()];
        PageFallback.Add(root, Page, Sockets.Page);
        EngineKinds.Mark(root, Engine, Installed);
        GeoNames.Mark(root, geoFiles);
        UserRules.Translate(root, ruleUsers, Engine);
        Sniffing.Adapt(root, Engine);
        if (Engine is EngineKind.Xray && !LacksTuning && seats.Length > 0)
        {
            SendQueue.Limit(root);
            if (!Omitted.Contains(ProbeRoute.Tag))
            {
                ProbeRoute.Add(root);
            }
        }

        ConfigurationMerger.Merge(
            root,
            inside,
            Engine is EngineKind.Xray ? new FinalRulesGuard() : new SecondPassGuard(Sockets.LocalId),
            route
        );
        CheckAccess.Add(root, CheckUser);
        if (seats.Length > 0 && Sockets.Users.Length > 0)
        {
            EngineApi.Open(root, Sockets.Users);
            ProbeRoute.AddRelay(root, seats, Sockets.LocalId);
            ReserveDelay.Add(root, Omitted.Contains(ReserveDelay.Tag) ? [] : seats);
            AccessLog.Enable(root);
            FallbackAddresses.Pass(root, [.. seats.Except(Omitted)], Engine);
        }

        if (Sockets.Gate.Length > 0)
        {
            // The site outlives the node, so nothing of the node may stand in front of it.
            GateFallback.Add(root, [.. seats.Except(beforeSite.Select(inbound => inbound.Tag))], Sockets.Gate);
        }

        FleetOptions.Remove(root);
    }

    private void AdaptListeners(JsonObject root)
    {
        if (Site.IsHidden)
        {
            SiteOptions.ListenOnLoopback(root);
        }

        if (OnlyPeers is not null)
        {
            HysteriaInbounds.RemoveFrom(root);
        }
        else if (HasSecondaryAddress)
        {
            SecondaryAddress.Bind(root, Address);
        }
    }

    private SiteRoute RouteToSite(JsonObject root)
    {
        IReadOnlyList<WebPort> ports = WebPort.In(root, Port, Address);

        // If the site listens on one address, another program may have its port on the machine's other addresses.
        bool hasOneListener = ports.Any(port => !IPAddress.Loopback.Equals(port.Listener));
        string[] others = hasOneListener ? [.. Machine.Select(own => $"{own}").Except([Address])] : [];
        return new SiteRoute(ports, RoutedNames, Address, peer =>
            !LacksSiteRoutes && (OnlyPeers?.Any(one => $"{one}" == peer) ?? !others.Contains(peer))
        );
    }
}
