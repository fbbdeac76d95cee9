using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Certificates;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The VPN engine of each server, and its configuration.</summary>
internal sealed class VpnModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        node.OnEveryNode(services => services.AddVpn(configuration.Vpn, Describe(configuration, node.IsVoter)), StartOrder.VpnEngine);
        node.OnVoters(services => services.AddEngineRollout(), StartOrder.EngineRollout);
        node.OnEveryNode(
            services => services.AddController<EngineDownloader>().AddController<FirewallController>(),
            StartOrder.EngineUpdates
        );
        node.OnVoters(services => services.AddSingleton<RealityKeyService>().AddSingleton<PresetService>());
        node.OnVoters(services => services.AddSingleton<ICertificateSource, ConfigCertificates>());
        if (configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            node.OnEveryNode(services => services.AddController<EngineWatch>(), StartOrder.EngineUpdates);
            node.OnEveryNode(services => services.AddPathUse());
            node.OnVoters(services => services.AddPathReview());
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapVpn();
        routes.MapOperations(VpnOperations.RollBack, VpnOperations.GetInbounds, CertificateImport.Operation);
        routes.MapEngines();
        routes.MapServices();
        routes.MapVpnRollout();
        routes.MapRealityKey();
        routes.MapPresets();
        routes.MapPaths();
    }

    /// <inheritdoc/>
    public void MapExitNodeRoutes(IEndpointRouteBuilder routes) => routes.MapVpn();

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) => status with { Vpn = StatusReader.Vpn(fleet, own) };

    private static VpnSite Describe(NodeConfiguration configuration, bool isVoter) =>
        new(
            configuration.Self.Name,
            configuration.Address,
            Path.GetDirectoryName(configuration.File)!,
            configuration.PrivateDirectory(isVoter),
            [.. configuration.Members.Where(member => member != configuration.Self).Select(member => member.Raft.Address)]
        )
        {
            RuntimeDirectory = configuration.RuntimeDirectory,
            StateDirectory = configuration.DataDirectory,
            Page = NodeServices.PageSocketOf(configuration),
            IsExit = !isVoter,
            RunsEdgeProxy = isVoter && configuration.Edge is not null,
            CheckUser = VpnSite.CheckUserFrom(configuration.Tls.Key),
            UsersSocket = EngineSocket(configuration, "users.sock"),
            GateSocket = EngineSocket(configuration, "gate.sock"),
            SiteSocket = EngineSocket(configuration, "site.sock"),
            SiteHttpSocket = EngineSocket(configuration, "http.sock"),
            Domain = configuration.Dns.Domain,
            TrafficFile = Path.Combine(configuration.DataDirectory, "traffic"),
            EngineFolder = configuration.Vpn.Run is VpnRun.Child ? Path.Combine(configuration.DataDirectory, EngineShelf.Folder) : "",
        };

    // A socket between the node and an engine that runs as its child process; empty if there is none. A role change must not move it.
    private static string EngineSocket(NodeConfiguration configuration, string name)
    {
        string socket = Path.Combine(configuration.DataDirectory, name);
        return configuration.Vpn.Run is VpnRun.Child && OperatorSocket.Fits(socket) ? socket : "";
    }
}
