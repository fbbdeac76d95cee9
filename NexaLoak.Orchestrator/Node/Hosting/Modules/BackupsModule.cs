using NexaLoak.Orchestrator.Features.Backups;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Encrypted backups of the replicated state.</summary>
internal sealed class BackupsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddBackup(), StartOrder.Backups);

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapBackup();
}
