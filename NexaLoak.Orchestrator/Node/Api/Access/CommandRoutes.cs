using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>The routes by which the fleet is told what to do, and asked for what not everybody may know: the same for command line, dashboard, bots and programs.</summary>
internal static class CommandRoutes
{
    /// <summary>What all paths of the API begin with.</summary>
    public const string Prefix = "/api/v1";

    // What versions before asked at the operator's socket.
    private const string OlderPrefix = "/operator/v1";

    /// <summary>A group for such routes. They answer with a text or a <see cref="ApiResult"/>, and refuse by an <see cref="OperatorException"/>.</summary>
    /// <param name="routes">Where to add it.</param>
    /// <param name="write">Who may change something there.</param>
    /// <param name="read">Who may ask.</param>
    public static RouteGroupBuilder MapCommands(this IEndpointRouteBuilder routes, Scopes write, Scopes read = Scopes.Read)
    {
        RouteGroupBuilder group = routes.MapGroup(Prefix).WithMetadata(new Admission(read, write));
        group.AddEndpointFilter(static async (context, next) =>
        {
            try
            {
                object? answer = context.HttpContext.Response.StatusCode == StatusCodes.Status400BadRequest ? Results.Empty : await next(context);
                return answer is string text ? new ApiResult(text) : answer;
            }
            catch (OperatorException refusal)
            {
                return new ApiResult(refusal.Message, status: StatusCodes.Status409Conflict);
            }
        });
        return group;
    }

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
