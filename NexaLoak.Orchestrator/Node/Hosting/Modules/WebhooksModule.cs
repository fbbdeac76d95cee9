using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Webhooks;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Sends user events to other programs.</summary>
internal sealed class WebhooksModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) =>
        node.OnVoters(services => services.AddSingleton<WebhookSender>().AddController<WebhookController>());

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapWebhooks();
}
