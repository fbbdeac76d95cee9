using NexaLoak.Orchestrator.Features.Access;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>API tokens, dashboard logins and the audit log.</summary>
internal sealed class AccessModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddAccess());

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapAccess();
}
