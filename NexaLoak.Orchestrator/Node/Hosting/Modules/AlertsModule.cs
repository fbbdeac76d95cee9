using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Alerts and chat bots for operators.</summary>
internal sealed class AlertsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddChats().AddAlerts(), StartOrder.Alerts);

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapAlerts();
}
