using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using Scalar.AspNetCore;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>
/// Serves the OpenAPI document and the reference page of each API version. They contain no fleet data, and need no token.
/// </summary>
internal static class ApiReference
{
    // The page's script is embedded. The policy blocks the fonts and other resources that it would load from elsewhere.
    private const string Policy =
        "default-src 'none'; script-src 'self' 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'; "
        + "img-src 'self' data:; font-src data:; base-uri 'none'; frame-ancestors 'none'";

    private const string Usage =
        "Manages a VPN fleet. Send requests to any voter. Create a token with 'nexaloak tokens add NAME --scope SCOPES'.";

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
        string path = $"{prefix}/openapi.json";
        var document = new Lazy<string>(() => OpenApiDocument.Of(prefix, description, routes.Mapped<IRouteDescription>()).ToJsonString());
        routes.MapGet(path, () => Results.Text(document.Value, "application/json")).RequireKnownHost();
        routes
            .MapScalarApiReference($"{prefix}/docs", options =>
            {
                options.Title = "NexaLoak";
                options.DefaultFonts = false;
                options.OpenApiRoutePattern = path;
            })
            .RequireKnownHost()
            .AddEndpointFilter(
                static (context, next) =>
                {
                    context.HttpContext.Response.Headers.ContentSecurityPolicy = Policy;
                    return next(context);
                }
            );
    }
}
