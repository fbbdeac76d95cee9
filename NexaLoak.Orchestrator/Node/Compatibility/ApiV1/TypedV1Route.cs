using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>A v1 route with its renderers.</summary>
internal sealed class V1Route<TRequest, TResponse>(
    ApiOperation<TRequest, TResponse> operation,
    string route,
    Func<TResponse, RequestContext, string> text
) : V1Route(operation, route)
    where TRequest : class
    where TResponse : class
{
    /// <summary>The text of a dry run. The default is the usual text after a notice.</summary>
    public Func<TResponse, RequestContext, string>? DryRunText { get; init; }

    /// <summary>The released JSON form, if it was more than <c>message</c>.</summary>
    public Func<TResponse, RequestContext, JsonNode>? Json { get; init; }

    /// <inheritdoc/>
    protected override bool HasOwnJson => Json is not null;

    /// <inheritdoc/>
    protected override IResult Render(object response, RequestContext context)
    {
        var result = (TResponse)response;
        string message = !context.IsDryRun
            ? text(result, context)
            : DryRunText?.Invoke(result, context)
                ?? $"Dry run: nothing was changed. Otherwise the result would be: {text(result, context)}";
        return new ApiResult(message, () => Json?.Invoke(result, context) ?? FieldsOf(response, message));
    }
}
