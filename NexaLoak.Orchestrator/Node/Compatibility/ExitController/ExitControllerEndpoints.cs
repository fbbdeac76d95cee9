using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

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
                return await ContextOf(context.HttpContext).RunAsync(() => next(context).AsTask());
            }
            catch (OperatorException refusal)
            {
                return Answer(new JsonObject { ["detail"] = refusal.Message }, StatusCodes.Status409Conflict);
            }
        });
        group.MapGet("/nodes", (FleetState state, FleetProposer clock) => Answer(new JsonArray([.. state.View.Fleet.Nodes.Values.Select(node => (JsonNode)ExitNode.Of(state.View.Fleet, node, clock.NowUnixMs))])));
        group.MapGet("/nodes/{id}", (string id, FleetState state, FleetProposer clock) => Describe(state.View.Fleet, state.View.Fleet.Nodes.GetValueOrDefault(id), clock.NowUnixMs, $"Node {id} not found"));
        group.MapPost("/nodes/{id}/start", (string id, FleetRequests requests, CancellationToken cancellation) => SteerAsync(id, isStopped: false, requests, cancellation));
        group.MapPost("/nodes/{id}/restart", (string id, FleetRequests requests, CancellationToken cancellation) => SteerAsync(id, isStopped: false, requests, cancellation));
        group.MapDelete("/nodes/{id}/stop", (string id, FleetRequests requests, CancellationToken cancellation) => SteerAsync(id, isStopped: true, requests, cancellation));
        group.MapGet("/nodes/{id}/logs", (string id) => Results.LocalRedirect($"{CommandRoutes.Prefix}/servers/{Uri.EscapeDataString(id)}/log", preserveMethod: true));
        group.MapPost("/speed-test/{id}", async (string id, ISpeedTests tests, CancellationToken cancellation) => Answer(ExitNode.Describe(id, await tests.RunAsync(id, place: null, cancellation))));
        group.MapGet("/speed-test/results", (FleetState state) => Answer(new JsonArray([.. state.View.Fleet.Speeds.Select(one => (JsonNode)ExitNode.Describe(one.Key, one.Value))])));
        group.MapGet("/speed-test/results/{id}", (string id, FleetState state) => state.View.Fleet.Speeds.GetValueOrDefault(id) is { } speed
            ? Answer(ExitNode.Describe(id, speed)) : Answer(new JsonObject { ["detail"] = $"No speed test results for {id}" }, StatusCodes.Status404NotFound));
        group.MapGet("/stats", (FleetState state, FleetProposer clock) => Answer(Sum(state.View.Fleet, clock.NowUnixMs)));
        group.MapGet("/countries", (FleetState state) => Answer(new JsonArray(
            [.. state.View.Fleet.Nodes.Values.Select(node => CountryCodes.Of(node.Profile.Country)).Where(country => country.Length > 0).Distinct().Order(StringComparer.Ordinal).Select(country => (JsonNode)country)])));
        group.MapGet("/load-balancer/best-node/{country}", (string country, FleetState state, FleetProposer clock) =>
            Describe(state.View.Fleet, Chooser.Next(state.View.Fleet, CountryCodes.Of(country) is { Length: > 0 } known ? known : country, clock.NowUnixMs), clock.NowUnixMs, $"No healthy nodes available for {country}"));
        group.MapGet("/load-balancer/strategy", (FleetState state) => Answer(new JsonObject { ["strategy"] = StrategyWords.Of(state.View.Fleet.Pools.StrategyOf("")) }));
        group.MapPost("/load-balancer/strategy", async (HttpRequest request, string? strategy, FleetRequests requests, CancellationToken cancellation) =>
        {
            string word = strategy ?? await ReadStrategyAsync(request, cancellation);
            var save = new SavePool { Strategy = StrategyWords.TryParse(word, out Strategy known) ? known : throw new OperatorException($"Take one of {string.Join(", ", StrategyWords.All)}.") };
            await requests.SendAsync(new Command { SavePool = save }, cancellation);
            return Answer(new JsonObject { ["strategy"] = StrategyWords.Of(save.Strategy) });
        });
    }

    // Commands carry the caller for the audit log. A repeated key yields the same command IDs, which the fleet applies once.
    private static RequestContext ContextOf(HttpContext http)
    {
        string action = V1Input.ActionOf(http.Request), key = http.Request.Headers[OperatorClient.KeyHeader].ToString();
        var context = new RequestContext(http, action);
        context.CommandIdSeed = key.Length == 0 ? null : Encoding.UTF8.GetBytes($"{context.Caller.Name}\n{action}\n{key}");
        return context;
    }

    private static async Task<string> ReadStrategyAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        try
        {
            using JsonDocument body = await JsonDocument.ParseAsync(request.Body, cancellationToken: cancellationToken);
            return body.RootElement.ValueKind == JsonValueKind.Object && body.RootElement.TryGetProperty("strategy", out JsonElement word) && word.ValueKind == JsonValueKind.String ? word.GetString()! : "";
        }
        catch (JsonException)
        {
            return "";
        }
    }

    private static async Task<IResult> SteerAsync(string id, bool isStopped, FleetRequests requests, CancellationToken cancellationToken)
    {
        await requests.SendAsync(new Command { SteerService = new SteerService { Name = id, IsStopped = isStopped } }, cancellationToken);
        return Answer(new JsonObject { ["id"] = id, ["status"] = isStopped ? "stopping" : "starting" });
    }

    private static IResult Describe(FleetData fleet, FleetNode? node, long nowUnixMs, string otherwise) =>
        node is null ? Answer(new JsonObject { ["detail"] = otherwise }, StatusCodes.Status404NotFound) : Answer(ExitNode.Of(fleet, node, nowUnixMs));

    private static JsonObject Sum(FleetData fleet, long nowUnixMs)
    {
        var figures = Figures.Of(fleet.Traffic, nowUnixMs);
        return new JsonObject
        {
            ["total_nodes"] = fleet.Nodes.Count,
            ["active_nodes"] = fleet.Nodes.Values.Count(node => NodeConditions.Serves(fleet, node)),
            ["total_traffic"] = figures.Month,
            ["connected_clients"] = figures.Online,
        };
    }

    private static IResult Answer(JsonNode answer, int status = StatusCodes.Status200OK) => Results.Text(answer.ToJsonString(), "application/json", statusCode: status);
}
