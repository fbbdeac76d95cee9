using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The WireGuard network between the servers.</summary>
internal sealed class MeshModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddMesh(Describe(node.Configuration, node.IsVoter)), StartOrder.MeshLinks);
        node.OnVoters(services => services.AddMeshWays(), StartOrder.MeshRouting);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapMesh();

    /// <inheritdoc/>
    public void MapExitNodeRoutes(IEndpointRouteBuilder routes) => routes.MapMeshMessages();

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        status with
        {
            Mesh = !own.IsExit && MeshReview.Describe(fleet) is { Length: > 0 } text ? text : null,
        };

    // A port that listens only on loopback is not reachable through the mesh either.
    private static MeshSite Describe(NodeConfiguration configuration, bool isVoter) =>
        new(
            configuration.DataDirectory,
            [
                configuration.Vpn.Port,
                .. isVoter && configuration.Self.Fleet is { } fleet ? (int[])[fleet.Port] : [],
                .. configuration.Mesh.Ports,
            ],
            isVoter ? [configuration.Raft.Listen.Port, configuration.Api.Port] : [],
            configuration.Ipv6 is not null,
            configuration.Mesh
        );
}
