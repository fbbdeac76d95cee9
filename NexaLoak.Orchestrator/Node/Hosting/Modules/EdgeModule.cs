using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Edge;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The edge proxy, which forwards users to other servers.</summary>
internal sealed class EdgeModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        bool isEntry = configuration.Edge is { IsEntry: true };

        // A voter that has lost its vote must still serve its own users, so the refusal does not stop the node.
        string? refusal = node.IsVoter || isEntry ? null : EdgeSettings.NotOnExit(configuration.Self.Name);
        string folder = Path.Combine(configuration.DataDirectory, "edge");
        node.OnEveryNode(services => services.AddEdge(configuration.Edge, folder, refusal), StartOrder.Edge);
        node.OnExitNodes(services => services.AddController<EntryRoleController>());
        if (isEntry)
        {
            node.OnExitNodes(services => services.AddSingleton<IEntryCheck, EntryCheck>());
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapEdge();
        routes.MapOperations(EntryOperations.Enable, EntryOperations.Disable);
    }

    /// <inheritdoc/>
    public void MapExitNodeRoutes(IEndpointRouteBuilder routes) => routes.MapEdge();
}
