using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>A protection that a working fleet lacks.</summary>
internal sealed record AdviceResponse(string Id, Message Message, bool Dismissed);

internal sealed record DismissAdviceRequest(
    string Id,
    [property: Description("False shows the advice again. The default is true.")] bool? Dismissed = null
);

internal sealed record DismissAdviceResponse(string Id, bool Dismissed);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DismissAdviceRequest))]
[JsonSerializable(typeof(DismissAdviceResponse))]
internal sealed partial class AdviceJson : JsonSerializerContext;
