using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record SetupResponse(IReadOnlyList<SetupStep> Steps);

internal sealed record SetupStep([property: OneOf("certificate", "vpn", "user", "voters", "alerts", "backup")] string Id, bool Done);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(SetupResponse))]
internal sealed partial class SetupJson : JsonSerializerContext;
