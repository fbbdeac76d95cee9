using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record EdgeBackendResponse(
    string Server,
    [property: OneOf("up", "down")] string State,
    long OpenConnections,
    [property: Description("Connections since HAProxy started.")] long TotalConnections
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(Page<EdgeBackendResponse>))]
internal sealed partial class EdgeJson : JsonSerializerContext;
