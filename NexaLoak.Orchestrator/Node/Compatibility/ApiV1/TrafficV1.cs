using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Traffic;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 route for traffic. Its JSON also lists all users, which v2 pages separately.</summary>
internal static class TrafficV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<EmptyRequest, TrafficResponse>(TrafficOperations.Get, "GET /traffic", (_, context) =>
                TrafficText.Describe(context.Fleet, context.NowUnixMs)
            )
            {
                Json = (_, context) => TrafficText.ToJson(context.Fleet, context.NowUnixMs),
            },
        ];
}
