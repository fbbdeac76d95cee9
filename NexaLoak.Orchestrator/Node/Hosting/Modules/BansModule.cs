using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Detection of servers that a censor blocks.</summary>
internal sealed class BansModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        node.OnEveryNode(
            services => services.AddSingleton<ObserversPage>().AddConnections(configuration.Vpn.Port, configuration.Connections),
            StartOrder.ConnectionReports
        );
        node.OnEveryNode(services => services.AddSingleton<IWayCheck, WayCheck>());
        node.OnVoters(services => services.AddReachSources().AddBans(), StartOrder.BanDetection);
        node.OnVoters(services => services.AddSingleton<IStatusSource, MissingObservers>());
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapBans();
}
