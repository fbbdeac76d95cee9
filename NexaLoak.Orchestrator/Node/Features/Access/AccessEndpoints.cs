using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Access;

/// <summary>Who may use the API, and who changed what.</summary>
internal static class AccessEndpoints
{
    private const int LongestCode = 100;

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddAccess(this IServiceCollection services) => services.AddSingleton<AccessDesk>();

    /// <summary>Adds the routes.</summary>
    public static void MapAccess(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin, read: Scopes.Admin);
        group.MapGet("/tokens", (AccessDesk desk) => desk.List()).WithSummary("Lists the tokens for this API.");
        group.MapPost("/tokens/{name}", (AccessDesk desk, Principal visitor, string name, string? scopes, int? days, uint? perSecond, CancellationToken cancellation) =>
            desk.MakeAsync(name, scopes ?? "read", days, perSecond, visitor.Name, cancellation)).WithSummary("Makes a token, or another one in its place, and shows it this once.");
        group.MapDelete("/tokens/{name}", (AccessDesk desk, string name, CancellationToken cancellation) => desk.RemoveAsync(name, cancellation)).WithSummary("Ends a token.");
        group.MapGet("/audit", (AccessDesk desk) => desk.Audit()).WithSummary("Says who changed what.");
        group.MapPost("/log-in-links", (AccessDesk desk, Principal visitor, CancellationToken cancellation) => desk.InviteAsync(visitor.Name, cancellation))
            .WithSummary("Makes a code by which somebody can log in at this node's dashboard, once and soon.");
        routes.MapCommands(Scopes.Admin).MapGet("/visitor", (Principal visitor) => new ApiResult(visitor.Name, () => new JsonObject
        {
            ["name"] = visitor.Name, ["scopes"] = new JsonArray([.. ScopeWords.Of(visitor.Scopes).Select(word => (JsonNode)word)]),
        })).WithSummary("Says what the token opens that is used.");

        // Whoever has a code has no token yet.
        routes.MapPost($"{CommandRoutes.Prefix}/log-in", async (AccessDesk desk, HttpRequest request, CancellationToken cancellation) =>
        {
            char[] code = new char[LongestCode];
            using var body = new StreamReader(request.Body);
            int length = await body.ReadBlockAsync(code, cancellation);
            return desk.Redeem(new string(code, 0, length)) is { } token
                ? new ApiResult(token, () => new JsonObject { ["token"] = token })
                : new ApiResult("This link was used already, or is too old. Make another one with 'nexaloak dashboard'.", status: StatusCodes.Status401Unauthorized);
        }).RequireKnownHost().WithSummary("Gives the token for a code.");
    }
}
