using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>A v1 read that writes its own response. The operation only supplies its scope, and its handler does not run.</summary>
internal sealed class DirectV1Route(ApiOperation operation, string route, Func<IServiceProvider, IResult> respond)
    : V1Route(operation, route)
{
    /// <inheritdoc/>
    protected override bool HasOwnJson => true;

    /// <inheritdoc/>
    public override Task ServeAsync(HttpContext http) => respond(http.RequestServices).ExecuteAsync(http);

    /// <inheritdoc/>
    protected override IResult Render(object response, RequestContext context) => respond(context.Http.RequestServices);
}
