using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record SpeedTestRequest(
    string Name,
    [property: Description("A large file to download through the server. The default is Cloudflare's speed test.")] string? Url = null
);

internal sealed record SpeedTestResponse(
    string Server,
    double DownloadMbps,
    [property: Description("Null if the URL accepts no uploads.")] double? UploadMbps,
    uint LatencyMs,
    DateTimeOffset TestedAt
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(SpeedTestRequest))]
[JsonSerializable(typeof(Page<SpeedTestResponse>))]
internal sealed partial class SpeedJson : JsonSerializerContext;
