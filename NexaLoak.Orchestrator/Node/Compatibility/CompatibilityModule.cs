using NexaLoak.Orchestrator.Compatibility.ExitController;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Webhooks;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Compatibility;

/// <summary>Routes that imitate other products.</summary>
internal sealed class CompatibilityModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) =>
        node.OnVoters(services =>
            services
                .AddSingleton<IWebhookFormat, MarzbanWebhookFormat>()
                .AddSingleton<MarzbanSubscriptions>()
                .AddSingleton<ISubscriptions>(all => all.GetRequiredService<MarzbanSubscriptions>())
                .AddController<LostReadGuard>()
        );

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapExitController();
        routes.MapMarzban();
    }
}
