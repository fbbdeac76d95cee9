using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for speed tests.</summary>
internal static class SpeedV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<SpeedTestResponse>>(SpeedOperations.List, "GET /speed", (page, _) =>
                page.Total == 0
                    ? "No speed test has run yet. Run one with 'nexaloak servers speed-test SERVER'."
                    : string.Join('\n', page.Items.Select(Describe))
            )
            {
                Json = (page, _) => new JsonArray([.. page.Items.Select(ToJson)]),
            },
            new V1Route<SpeedTestRequest, SpeedTestResponse>(SpeedOperations.Run, "POST /servers/{name}/speed", (test, _) => Describe(test))
            {
                Json = (test, _) => new JsonArray(ToJson(test)),
                DryRunText = (test, _) => $"The speed of {test.Server} would be tested. Nothing was changed.",
            },
        ];

    private static string Describe(SpeedTestResponse test) =>
        $"{test.Server}  {Format(test.DownloadMbps)} Mbit/s to users{(test.UploadMbps is { } up ? $", {Format(up)} from them" : "")}, "
        + $"latency {test.LatencyMs} ms, {Words.Moment(test.TestedAt.ToUnixTimeMilliseconds())}";

    private static string Format(double mbps) => mbps.ToString("0.0", CultureInfo.InvariantCulture);

    private static JsonObject ToJson(SpeedTestResponse test) =>
        new()
        {
            ["server"] = test.Server,
            ["download_mbps"] = test.DownloadMbps,
            ["upload_mbps"] = test.UploadMbps,
            ["latency_ms"] = test.LatencyMs,
            ["tested_at"] = test.TestedAt,
        };
}
