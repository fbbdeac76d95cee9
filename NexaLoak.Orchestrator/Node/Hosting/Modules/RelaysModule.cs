using NexaLoak.Orchestrator.Features.Relays;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Relays for servers that are blocked or behind NAT.</summary>
internal sealed class RelaysModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        string directory = Path.Combine(node.Configuration.PrivateDirectory(node.IsVoter), "relays");
        node.OnEveryNode(services => services.AddRelays(directory), StartOrder.RelayForwarding);
        node.OnVoters(services => services.AddRelayMaking(node.Configuration.DataDirectory), StartOrder.RelayPlanning);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapRelays();
        routes.MapRelayRefusal();
    }

    /// <inheritdoc/>
    public void MapExitNodeRoutes(IEndpointRouteBuilder routes) => routes.MapRelayWish();
}
