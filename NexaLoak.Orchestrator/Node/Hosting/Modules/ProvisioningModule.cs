using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Creation and deletion of cloud servers.</summary>
internal sealed class ProvisioningModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) =>
        node.OnVoters(services => services.AddClouds().AddMachines(node.Configuration.DataDirectory), StartOrder.Provisioning);

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapMachines();

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        status with
        {
            Rented = StatusReader.Rented(fleet),
            Deletions = DeletionFindings.Describe(fleet, own.Term, own.NowUnixMs),
        };
}
