using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>The edge proxy, which forwards users to other servers.</summary>
internal sealed class EdgeModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        node.OnVoters(services => services.AddEdge(configuration.Edge, Path.Combine(configuration.DataDirectory, "edge")), StartOrder.Edge);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapEdge();
}
