using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Http.Metadata;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// Ensures that a dry run changes nothing. A handler that declares <c>bool? dryRun</c> receives the flag and must honour it.
/// For every other route that can write, the request is refused before the handler runs.
/// </summary>
internal static class DryRunGuard
{
    private const string Unsupported = "This route has no dry run, so nothing was done. To make the change, send it without dryRun.";
    private const string Unclear = "The value of dryRun is unclear, so nothing was done. Give it once, as ?dryRun=true or ?dryRun=false.";

    /// <summary>The middleware. It runs after routing and authentication.</summary>
    public static Task HandleAsync(HttpContext context, RequestDelegate next) =>
        context.GetEndpoint() is RouteEndpoint route && CanWrite(route) ? CheckAsync(context, route, next) : next(context);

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
            [true] => route.Metadata.OfType<IParameterBindingMetadata>().Any(IsFlag) ? null : Unsupported,
            _ => Unclear,
        };
        if (refusal is not null)
        {
            await new Told(refusal, status: StatusCodes.Status400BadRequest).ExecuteAsync(context);
            return;
        }

        if (values is [{ } isDryRun])
        {
            request.QueryString = QueryString.Create(request.Query.Where(field => !DryRunFlag.IsName(field.Key)))
                .Add(DryRunFlag.Name, isDryRun ? "true" : "false");
        }

        await next(context);
    }

    private static bool IsFlag(IParameterBindingMetadata parameter) =>
        parameter.Name.Equals(DryRunFlag.Name, StringComparison.OrdinalIgnoreCase);
}
