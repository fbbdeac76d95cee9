using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Compatibility.ExitController;

/// <summary>The routes of a VPN Exit Controller with its own fields, so that what was written for one works here.</summary>
internal static class ExitControllerEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapExitController(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("/api").WithMetadata(new Admission(Scopes.Read, Scopes.Operate)).ExcludeFromDescription();
        group.AddEndpointFilter(static async (context, next) =>
        {
            try
            {
                return await next(context);
            }
            catch (OperatorException refusal)
            {
                return Answer(new JsonObject { ["detail"] = refusal.Message }, StatusCodes.Status409Conflict);
            }
        });
        group.MapGet("/nodes", (HttpRequest request, [FromServices] FleetState state, [FromServices] FleetProposer clock) => Answer(TokenText.IsMarzbanSession(request)
            ? MarzbanSystem.Nodes(state.View.Fleet)
            : new JsonArray([.. state.View.Fleet.Nodes.Values.Select(node => (JsonNode)ExitNode.Of(state.View.Fleet, node, clock.NowUnixMs))])))
            .ServeAtAdminUrl();
        group.MapGet("/nodes/{id}", (string id, [FromServices] FleetState state, [FromServices] FleetProposer clock) => Describe(state.View.Fleet, state.View.Fleet.Nodes.GetValueOrDefault(id), clock.NowUnixMs, $"Node {id} not found"));
        group.MapPost("/nodes/{id}/start", (string id, HttpContext http) => SteerAsync(VpnServiceOperations.Start, id, http));
        group.MapPost("/nodes/{id}/restart", (string id, HttpContext http) => SteerAsync(VpnServiceOperations.Restart, id, http));
        group.MapDelete("/nodes/{id}/stop", (string id, HttpContext http) => SteerAsync(VpnServiceOperations.Stop, id, http));
        group.MapGet("/nodes/{id}/logs", (string id) => Results.LocalRedirect($"{CommandRoutes.Prefix}/servers/{Uri.EscapeDataString(id)}/log", preserveMethod: true));
        group.MapPost("/speed-test/{id}", async (string id, HttpContext http) =>
            Answer(ExitNode.Describe(await RunAsync(SpeedOperations.Run, new SpeedTestRequest(id), http))));
        group.MapGet("/speed-test/results", ([FromServices] FleetState state) => Answer(new JsonArray([.. state.View.Fleet.Speeds.Select(one => (JsonNode)ExitNode.Describe(SpeedOperations.ToResponse(one.Key, one.Value)))])));
        group.MapGet("/speed-test/results/{id}", (string id, [FromServices] FleetState state) => state.View.Fleet.Speeds.GetValueOrDefault(id) is { } speed
            ? Answer(ExitNode.Describe(SpeedOperations.ToResponse(id, speed))) : Answer(new JsonObject { ["detail"] = $"No speed test results for {id}" }, StatusCodes.Status404NotFound));
        group.MapGet("/stats", ([FromServices] FleetState state, [FromServices] FleetProposer clock) => Answer(Sum(state.View.Fleet, clock.NowUnixMs)));
        group.MapGet("/countries", ([FromServices] FleetState state) => Answer(new JsonArray(
            [.. state.View.Fleet.Nodes.Values.Select(node => CountryCodes.Of(node.Profile.Country)).Where(country => country.Length > 0).Distinct().Order(StringComparer.Ordinal).Select(country => (JsonNode)country)])));
        group.MapGet("/load-balancer/best-node/{country}", (string country, [FromServices] FleetState state, [FromServices] FleetProposer clock) =>
            Describe(state.View.Fleet, Chooser.Next(state.View.Fleet, CountryCodes.Of(country) is { Length: > 0 } known ? known : country, clock.NowUnixMs), clock.NowUnixMs, $"No healthy nodes available for {country}"));
        group.MapGet("/load-balancer/strategy", ([FromServices] FleetState state) => Answer(new JsonObject { ["strategy"] = StrategyWords.Of(state.View.Fleet.Pools.StrategyOf("")) }));
        group.MapPost("/load-balancer/strategy", async (HttpRequest request, string? strategy, CancellationToken cancellation) =>
        {
            string word = strategy ?? await ReadStrategyAsync(request, cancellation);
            var change = new CountryRequest(CountryMapping.All, Strategy: word);
            return Answer(new JsonObject { ["strategy"] = (await RunAsync(CountryOperations.Update, change, request.HttpContext)).Strategy });
        });
    }

    private static Task<TResponse> RunAsync<TRequest, TResponse>(ApiOperation<TRequest, TResponse> operation, TRequest request, HttpContext http)
        where TRequest : class
        where TResponse : class =>
        http.RequestServices.GetRequiredService<RequestPipeline>()
            .RunAsync(operation, request, new RequestContext(http));

    private static async Task<string> ReadStrategyAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        try
        {
            using JsonDocument body = await JsonDocument.ParseAsync(request.Body, cancellationToken: cancellationToken);
            return body.RootElement.ValueKind == JsonValueKind.Object && body.RootElement.TryGetProperty("strategy", out JsonElement word) && word.ValueKind == JsonValueKind.String ? word.GetString()! : "";
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    private static async Task<IResult> SteerAsync(ApiOperation<NameRequest, VpnServiceResponse> operation, string id, HttpContext http)
    {
        await RunAsync(operation, new NameRequest(id), http);
        return Answer(new JsonObject { ["id"] = id, ["status"] = operation == VpnServiceOperations.Stop ? "stopping" : "starting" });
    }

    private static IResult Describe(FleetData fleet, FleetNode? node, long nowUnixMs, string otherwise) =>
        node is null ? Answer(new JsonObject { ["detail"] = otherwise }, StatusCodes.Status404NotFound) : Answer(ExitNode.Of(fleet, node, nowUnixMs));

    private static JsonObject Sum(FleetData fleet, long nowUnixMs)
    {
        var figures = Figures.Of(fleet.Traffic, nowUnixMs);
        return new JsonObject
        {
            ["total_nodes"] = fleet.Nodes.Count,
            ["active_nodes"] = fleet.Nodes.Values.Count(node => fleet.Server(node).Serves),
            ["total_traffic"] = figures.Month,
            ["connected_clients"] = figures.Online,
        };
    }

    private static IResult Answer(JsonNode answer, int status = StatusCodes.Status200OK) => Results.Text(answer.ToJsonString(), "application/json", statusCode: status);
}
