using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>What an operator asks a voter about the countries that the servers stand in.</summary>
internal static class PoolEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapPools(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/countries");
        group.MapGet("/", (FleetState state, FleetProposer clock) => new ApiResult(PoolTable.Of(state.View.Fleet, clock.NowUnixMs), () => PoolTable.ToJson(state.View.Fleet, clock.NowUnixMs)))
            .WithSummary("Lists the countries with their names, servers and users.");
        group.MapPost("/{country}", (string country, [AsParameters] PoolWish wish, PoolDesk desk, CancellationToken cancellation) => desk.SetAsync(country, wish, cancellation))
            .AddEndpointFilter(StrictParameters.CheckAsync)
            .WithSummary("Gives a country a name of its own in the domain, or changes how its servers are dealt with.");
        group.MapDelete("/{country}", (string country, bool? dryRun, PoolDesk desk, CancellationToken cancellation) => desk.RemoveAsync(country, dryRun ?? false, cancellation))
            .WithSummary("Gives a country's name up. Its servers stay.");
    }
}
