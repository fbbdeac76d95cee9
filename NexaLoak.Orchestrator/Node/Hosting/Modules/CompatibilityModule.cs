using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Compatibility.ExitController;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Webhooks;

namespace NexaLoak.Orchestrator.Hosting.Modules;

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
        routes.MapManage();
        routes.MapMarzban();
    }
}
