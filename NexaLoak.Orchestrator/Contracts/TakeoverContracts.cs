using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record TakeoverResponse(
    [property: Description("The server that restarts its node, and then leads.")] string Voter,
    string FormerVoter,
    [property: Description("Which changes may be lost.")] string Warning
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(TakeoverResponse))]
internal sealed partial class TakeoverJson : JsonSerializerContext;
