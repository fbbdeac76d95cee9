using Grpc.AspNetCore.Server;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// Ensures that a dry run changes nothing. The pipeline simulates an operation. On any other route that can write, the request is refused.
/// </summary>
internal static class DryRunGuard
{
    private const string Unsupported = "This route has no dry run, so nothing was done. To make the change, send it without dryRun.";
    private const string Unclear = "The value of dryRun is unclear, so nothing was done. Give it once, as ?dryRun=true or ?dryRun=false.";

    /// <summary>The middleware. It runs after routing and authentication.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next) =>
        context.GetEndpoint() is RouteEndpoint route && CanWrite(route) ? CheckAsync(context, route, next) : next(context);

    /// <summary>Whether the middleware has found a request for a dry run.</summary>
    public static bool IsDryRun(HttpContext context) => context.Features.Get<DryRun>() is not null;

    // The route's methods count, not the request's: EtherGuard's routes also write on GET. gRPC streams between nodes have no parameters.
    private static bool CanWrite(Endpoint route) => route.Metadata.GetMetadata<GrpcMethodMetadata>() is null
        && route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is not ["GET"];

    private static async Task CheckAsync(HttpContext context, Endpoint route, RequestDelegate next)
    {
        HttpRequest request = context.Request;
        bool?[] values = [.. (await DryRunFlag.ReadAsync(request)).Select(DryRunFlag.Parse).Distinct()];
        string? refusal = values switch
        {
            [] or [false] => null,
            [true] => route.Metadata.GetMetadata<ApiOperation>() is not null ? null : Unsupported,
            _ => Unclear,
        };
        if (refusal is not null)
        {
            await new ApiProblem(ApiError.InvalidRequest, refusal).ExecuteAsync(context);
            return;
        }

        context.Features.Set(values is [true] ? new DryRun() : null);
        await next(context);
    }

    private sealed class DryRun;
}
