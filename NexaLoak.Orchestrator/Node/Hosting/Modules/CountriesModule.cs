using NexaLoak.Orchestrator.Features.Countries;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Server pools by country.</summary>
internal sealed class CountriesModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddSingleton<CountryService>());

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapPools();
}
