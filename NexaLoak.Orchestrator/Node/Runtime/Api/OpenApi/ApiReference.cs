using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>
/// Serves the OpenAPI document and the reference page of each API version. They contain no fleet data, and need no token.
/// </summary>
internal static class ApiReference
{
    private const string Usage =
        "Manages a VPN fleet. Send requests to any voter. Create a token with 'nexaloak admin tokens add NAME --scope SCOPES'.";

    /// <summary>Adds the routes.</summary>
    public static void MapApiDocument(this IEndpointRouteBuilder routes)
    {
        Map(routes, ApiV2.Prefix, Usage);
        Map(
            routes,
            CommandRoutes.Prefix,
            $"{Usage} Responses are JSON, or text for 'Accept: text/plain'. New clients should use {ApiV2.Prefix}."
        );
    }

    private static void Map(IEndpointRouteBuilder routes, string prefix, string description)
    {
        var document = new Lazy<string>(() => OpenApiDocument.Of(prefix, description, routes.Mapped<IRouteDescription>()).ToJsonString());
        RouteGroupBuilder group = routes.MapGroup(prefix).RequireKnownHost();
        group.MapGet("/openapi.json", () => Results.Text(document.Value, "application/json"));
        group.MapGet("/docs/{name?}", ReferencePage.Page);
        group.MapGet("/docs/scalar.js", ReferencePage.Script);
    }
}
