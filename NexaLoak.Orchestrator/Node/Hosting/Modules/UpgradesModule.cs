using NexaLoak.Orchestrator.Features.Upgrades;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Rolling upgrades of the program.</summary>
internal sealed class UpgradesModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddInstalling(node.Configuration.DataDirectory), StartOrder.PackageInstallation);
        node.OnVoters(services => services.AddUpgrades(), StartOrder.UpgradeRollout);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapUpgrades();
}
