using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.Exec;

/// <summary>What an operator's script answers.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ExecAnswer))]
internal sealed partial class ExecJson : JsonSerializerContext;

internal sealed record ExecAnswer(IReadOnlyList<ExecServer>? Servers, string? Address);

// The optional fields accept any JSON: a script may pass on its provider's fields of the same name.
internal sealed record ExecServer(string Id, string? Order, string? Address, JsonElement Cluster, JsonElement Name, bool Running = false);
