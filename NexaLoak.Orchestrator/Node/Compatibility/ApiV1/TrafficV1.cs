using System.Text;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Traffic;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 route for traffic. Its JSON also lists all users, which v2 pages separately, so it is streamed.</summary>
internal sealed class TrafficV1() : V1Route(TrafficOperations.Get, "GET /traffic")
{
    public static V1Route[] Routes => [new TrafficV1()];

    /// <inheritdoc/>
    protected override bool HasOwnJson => true;

    /// <inheritdoc/>
    protected override IResult Render(object response, RequestContext context) =>
        ApiResult.WantsJson(context.Http)
            ? Results.Stream(body => WriteAsync(body, context), "application/json")
            : new ApiResult(TrafficText.Describe(context.Fleet, context.NowUnixMs));

    private static async Task WriteAsync(Stream body, RequestContext context)
    {
        foreach (string part in TrafficText.ToJson(context.Fleet, context.NowUnixMs))
        {
            await body.WriteAsync(Encoding.UTF8.GetBytes(part), context.Http.RequestAborted);
        }
    }
}
