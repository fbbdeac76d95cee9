using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Tells the operator what works with each inbound of a VPN config. A pure function.</summary>
/// <param name="root">The config, with this server's values.</param>
/// <param name="address">This server's address.</param>
/// <param name="domain">The service's domain.</param>
/// <param name="engine">This server's engine.</param>
/// <param name="run">Who runs that.</param>
/// <param name="vpnPort">This server's <c>vpn.port</c>.</param>
internal sealed class InboundReport(JsonObject root, string address, string domain, ServerEngine engine, VpnRun run, int vpnPort)
{
    private readonly InboundParser _parser = new(address, domain, engine);

    /// <summary>One item for each inbound that users connect to.</summary>
    /// <exception cref="OperatorException">The engine would fail as soon as it gets a user.</exception>
    public IReadOnlyList<VpnInbound> Describe(params IReadOnlyList<string> fleetNames)
    {
        string[] names = [.. fleetNames, .. root.UserInbounds.SelectMany(LinksOf).Select(link => link.ServerName)];
        return [.. root.UserInbounds.Select(inbound => Describe(inbound, names))];
    }

    /// <summary>The same inbounds, with their apps and their health in a fleet that runs this config.</summary>
    public IReadOnlyList<InboundStatus> StatusIn(FleetData fleet) => [.. root.UserInbounds.Select(inbound => StatusOf(inbound, fleet))];

    private VpnInbound Describe(Inbound inbound, string[] offeredNames)
    {
        string name = inbound.Name;
        JsonObject[] seats = [.. inbound.Seats];
        if (seats.Length == 0)
        {
            var none = new VpnFeature(Works: false, "it has no client with ${user}");
            return new VpnInbound(name, HasUsers: false, none, none, none, none, none, none, none, none);
        }

        if (seats.Select(seat => LinkRules.WhyNoAccount(inbound, seat, engine)).OfType<string>().FirstOrDefault() is { } reason)
        {
            throw OperatorException.Invalid($"The inbound {name} cannot serve the fleet's users: {reason}.");
        }

        ClientPath[] paths = ClientPath.Of(inbound);
        (ClientServer? server, VpnFeature link) = LinkOf(inbound, paths[0]);
        InboundLimits limits = InboundLimits.Of(inbound, address, engine.Kind, run);
        return new VpnInbound(
            name,
            HasUsers: true,
            link,
            server is null ? Unless("it has no link") : Subscription(),
            Profile(ClientCore.Xray),
            Profile(ClientCore.SingBox),
            Profile(ClientCore.Clash),
            Unless(limits.Quota),
            Unless(limits.Devices),
            Unless(limits.Disconnect)
        )
        {
            FurtherLinks = [.. paths.Skip(1).Select(path => LinkOf(inbound, path).Link)],
            UnusedSettings = LinksOf(inbound) is [_, ..] links ? [.. UnusedSettings.Of(inbound, links, offeredNames)] : [],
        };

        VpnFeature Profile(ClientCore core) => Unless(server is null ? "it has no link" : core.WhyNot(server));
    }

    // Groups may differ in their flow. One without a link is what the operator needs to hear of.
    private (ClientServer? Server, VpnFeature Link) LinkOf(Inbound inbound, ClientPath path)
    {
        (ClientServer? server, string? refusal) = inbound
            .Seats.Select(seat => _parser.ForApp(inbound, seat, id: "", path))
            .MaxBy(entry => entry.Server is null);
        return (server, server is null ? Unless(refusal) : new VpnFeature(Works: true, Summary(server)));
    }

    private ClientServer[] LinksOf(Inbound inbound) =>
        [.. OfferedLink.In(inbound, _parser).SelectMany(links => links).Select(link => link.Server).OfType<ClientServer>()];

    private InboundStatus StatusOf(Inbound inbound, FleetData fleet)
    {
        ClientServer[] links = LinksOf(inbound);
        ClientServer? link = links.FirstOrDefault();
        ILookup<ServiceState, string> servers = InboundHealth.Of(fleet, inbound.Name);
        return new InboundStatus(
            inbound.Name,
            inbound.Protocol,
            link?.Port.ToString(CultureInfo.InvariantCulture) ?? inbound.PortOrSocket,
            link?.Network,
            link?.Security is "none" ? null : link?.Security,
            [.. ClientApps.For(system: null, links).Select(app => app.Name)],
            [.. servers[ServiceState.Up]],
            [.. servers[ServiceState.Down]],
            inbound.Seats.Any() ? [.. ClientPath.Of(inbound).Select(path => StatusOf(inbound, path, fleet))] : []
        );
    }

    private ClientPathStatus StatusOf(Inbound inbound, ClientPath path, FleetData fleet)
    {
        (ClientServer? entry, VpnFeature link) = LinkOf(inbound, path);
        if (entry is null)
        {
            return new ClientPathStatus(path.ToId(), path.Number, link, [], []);
        }

        ILookup<ServiceState, string> servers = InboundHealth.Of(fleet, entry.CheckName);
        string[] closed = [.. servers.SelectMany(names => names).Where(name => entry.IsClosedOn(fleet.PathsOf(name)))];
        string[] working = [.. servers[ServiceState.Up].Except(closed)];
        string[] failing = [.. servers[ServiceState.Down].Union(closed)];
        IEnumerable<string> reasons =
            from server in failing.Length + working.Length > 0 ? failing : servers[ServiceState.Unknown]
            from result in fleet.ChecksOf(server).Results
            where result.Inbound == entry.CheckName && result.Stage is not CheckStage.None
            select result.Detail;
        string? reason = reasons.FirstOrDefault() ?? (closed.Length > 0 ? $"port {entry.PortName} is closed from outside" : null);
        return new ClientPathStatus(path.ToId(), path.Number, link, working, failing, reason);
    }

    private VpnFeature Subscription()
    {
        SubscriptionPort found = SubscriptionPort.Of(root, run, vpnPort, address);
        return (found.Problem ?? found.Conflict) is { } reason ? Unless(reason) : new VpnFeature(Works: true, $"port {found.Port}");
    }

    private static VpnFeature Unless(string? reason) => new(reason is null, reason?.TrimEnd('.'));

    /// <summary>A link in a few words.</summary>
    public static string Summary(ClientServer server) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{(server.Protocol == "hysteria" ? "hysteria2, udp" : $"{server.Protocol}, {server.Network}")}, "
                + $"{(server.Security == "none" ? "no TLS" : server.Security)}, "
                + $"{(server.SalamanderPassword.Length > 0 ? "salamander, " : "")}"
                + $"{(server.Source.ServerName is { } name ? $"SNI {name}, " : "")}"
                + $"{(server.Fingerprint == Fingerprints.Default ? "" : $"{server.Fingerprint}, ")}"
                + $"{(server.Fragment is null ? "" : "fragmented, ")}"
                + $"{(server.HasFixedHost ? $"{server.Host} " : "")}port {server.Port}{(server.IsReserve ? ", reserve" : "")}"
        );
}
