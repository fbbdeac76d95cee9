using NexaLoak.Orchestrator.Compatibility.ExitController;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Compatibility;

/// <summary>Routes that imitate other products.</summary>
internal sealed class CompatibilityModule : IFeatureModule
{
    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapExitController();
}
