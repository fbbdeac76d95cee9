using Microsoft.OpenApi;
using Scalar.AspNetCore;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Describes the API for programs (OpenAPI), and on a page for people.</summary>
internal static class ApiDocument
{
    private const string Name = "v1";
    private const string Scheme = "token";

    // The page brings its script along. It would like letters and more from elsewhere, and gets none.
    private const string Policy = "default-src 'none'; script-src 'self' 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'; img-src 'self' data:; font-src data:; base-uri 'none'; frame-ancestors 'none'";

    /// <summary>Registers it.</summary>
    public static IServiceCollection AddApiDocument(this IServiceCollection services) => services
        .ConfigureHttpJsonOptions(static options => options.SerializerOptions.TypeInfoResolverChain.Add(ParameterJson.Default))
        .AddOpenApi(Name, static options =>
    {
        options.ShouldInclude = static route => $"/{route.RelativePath}".StartsWith(CommandRoutes.Prefix, StringComparison.Ordinal);
        options.AddOperationTransformer(new OperationDescriber());
        options.AddDocumentTransformer(static (document, _, _) =>
        {
            document.Info = new OpenApiInfo
            {
                Title = "NexaLoak",
                Version = Name,
                Description = "Runs a VPN fleet. Ask any server that votes; what changes something reaches the leader. Answers are JSON, or texts for people where the header Accept wants text/plain. "
                    + "'nexaloak tokens add NAME --scope SCOPES' makes a token.",
            };
            document.Components ??= new OpenApiComponents();
            document.AddComponent(Scheme, new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = "bearer" });
            document.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] }];
            return Task.CompletedTask;
        });
    });

    /// <summary>Adds both. They hold nothing of this fleet.</summary>
    public static void MapApiDocument(this IEndpointRouteBuilder routes)
    {
        string place = $"{CommandRoutes.Prefix}/openapi.json";
        routes.MapOpenApi(place.Replace(Name + "/", "{documentName}/", StringComparison.Ordinal)).RequireKnownHost();
        routes.MapScalarApiReference($"{CommandRoutes.Prefix}/docs", options =>
        {
            options.Title = "NexaLoak";
            options.DefaultFonts = false;
            options.OpenApiRoutePattern = place;
        }).RequireKnownHost().AddEndpointFilter(static (context, next) =>
        {
            context.HttpContext.Response.Headers.ContentSecurityPolicy = Policy;
            return next(context);
        });
    }
}
