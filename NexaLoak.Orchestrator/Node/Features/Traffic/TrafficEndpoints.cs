using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>What an operator asks a voter about the traffic.</summary>
internal static class TrafficEndpoints
{
    /// <summary>Adds the route.</summary>
    public static void MapTraffic(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Admin, read: Scopes.Users).MapGet("/traffic", (FleetState state, FleetProposer clock) =>
        new ApiResult(TrafficText.Describe(state.View.Fleet, clock.NowUnixMs), () => TrafficText.ToJson(state.View.Fleet, clock.NowUnixMs)))
        .WithSummary("What has passed: by server and hour, by user and day.");
}
