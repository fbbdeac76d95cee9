using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Traffic counters of users and servers.</summary>
internal sealed class TrafficModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        if (node.Configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            node.OnEveryNode(services => services.AddTraffic(), StartOrder.TrafficReports);
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapTraffic();
}
