using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Containment;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Gives each user only a few addresses, and finds the users whose addresses get banned.</summary>
internal sealed class ContainmentModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddController<ContainmentController>());

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapContainment();
}
