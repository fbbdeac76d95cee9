using System.ComponentModel;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 parameters for creating a token.</summary>
internal sealed record V1TokenQuery(
    string Name,
    [property: Description("Separated by commas. The default is read.")] string? Scopes = null,
    [property: Limit("expir", "until", "valid", "duration", "ttl", "hours", "minutes")] int? Days = null,
    [property: Limit("rate", "limit", "rps")] uint? PerSecond = null
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(V1TokenQuery))]
internal sealed partial class AccessV1Json : JsonSerializerContext;
