namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>The paths of API v1, and the middleware that guards all routes.</summary>
internal static class CommandRoutes
{
    /// <summary>What all paths of API v1 begin with.</summary>
    public const string Prefix = "/api/v1";

    // What versions before asked at the operator's socket.
    private const string OlderPrefix = "/operator/v1";

    /// <summary>Lets callers through the operator's socket go on asking by the paths of earlier versions. Needed before routing.</summary>
    public static void UseOlderPaths(this IApplicationBuilder app) => app.Use(static (context, next) =>
    {
        if (Operator.OperatorSocket.IsOperator(context) && context.Request.Path.StartsWithSegments(OlderPrefix, out PathString rest))
        {
            context.Request.Path = Prefix + rest;
        }

        return next(context);
    });

    /// <summary>Enforces each route's scope, then the dry-run rule. Needed between routing and the endpoints.</summary>
    public static void UseGate(this IApplicationBuilder app) => app.Use(static (context, next) =>
        context.GetEndpoint()?.Metadata.GetMetadata<Admission>() is { } admission
            ? context.RequestServices.GetRequiredService<Gate>().HandleAsync(context, admission, next)
            : next(context)).Use(DryRunGuard.HandleAsync);
}
