using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The client profiles that users download, and the node's TLS site.</summary>
internal sealed class SubscriptionsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddSingleton<ServerWays>().AddSingleton<ServerAssignment>());
        node.OnVoters(services => services.AddSingleton<SubscriptionDesk>());
        node.OnVoters(services => services.AddSingleton<PendingFetches>().AddSingleton<DeviceAdmission>().AddController<FetchReporter>());
        node.OnEveryNode(services => services.AddSingleton<ITcpStatistics, KernelTcpStatistics>().AddController<QualityReporter>());
        node.OnVoters(services => services.AddController<RatingController>().AddSingleton<IStatusSource, DeadLocations>());
        node.OnExitNodes(services => services.AddSingleton(new SubscriptionCache()).AddSingleton<ISubscriptions, ExitSubscriptions>());
        node.OnEveryNode(services =>
            services.AddController<AdminSiteController>().AddSingleton<IAdminSite>(all => all.GetRequiredService<AdminSiteController>())
        );
        if (node.Configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            node.OnEveryNode(services => services.AddSingleton<TunnelNetworks>());
            node.OnEveryNode(services => services.AddController<SubscriptionGate>(), StartOrder.SubscriptionListener);
        }

        if (node.Configuration.Vpn.Run is VpnRun.Child)
        {
            node.OnEveryNode(services => services.AddController(CreateSiteSupervisor), StartOrder.SubscriptionListener);
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapBranding();

    private static SiteSupervisor CreateSiteSupervisor(IServiceProvider all) =>
        new(
            all.GetRequiredService<VpnSite>(),
            all.GetRequiredService<IServiceHost>(),
            all.GetRequiredService<ChildLauncher>(),
            all.GetRequiredService<DataPlaneLocator>().Client,
            all.GetRequiredService<TimeProvider>(),
            all.GetRequiredService<ILogger<SiteSupervisor>>()
        );
}
