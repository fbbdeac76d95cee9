using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Connects a feature to a node: its services, its routes and its part of the status. Modules have no state.</summary>
internal interface IFeatureModule : IStatusSource
{
    /// <summary>Registers the feature's services and controllers.</summary>
    void AddServices(NodeBuilder node) { }

    /// <summary>Adds the routes that a voter serves.</summary>
    void MapVoterRoutes(IEndpointRouteBuilder routes) { }

    /// <summary>Adds the routes that an exit node serves.</summary>
    void MapExitNodeRoutes(IEndpointRouteBuilder routes) { }
}
