using System.ComponentModel;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

internal sealed record V1MeshSettingsQuery([property: Description("NAME=VALUE, once for each setting.")] IReadOnlyList<string>? Set = null);

internal sealed record V1MeshCostQuery(string Server, [property: Description("Milliseconds, or -1 to remove the override.")] string Ms);

internal sealed record V1MeshLatencyQuery(
    string From,
    string To,
    [property: Description("Milliseconds, or 'auto' to remove the override.")] string Ms
);

internal sealed record V1GuestQuery(string Name, string Key, ulong? Id = null, string? Gate = null);

internal sealed record V1GuestGateQuery(string Name, string Server);

internal sealed record V1RelayDisconnectQuery(string Server, string Address);

internal sealed record V1RelayWishQuery(string? Through = null, IReadOnlyList<int>? Port = null, IReadOnlyList<int>? Without = null);

/// <summary>The v1 parameters of the mesh, relay and alert routes.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(V1MeshSettingsQuery))]
[JsonSerializable(typeof(V1MeshCostQuery))]
[JsonSerializable(typeof(V1MeshLatencyQuery))]
[JsonSerializable(typeof(V1GuestQuery))]
[JsonSerializable(typeof(V1GuestGateQuery))]
[JsonSerializable(typeof(V1RelayDisconnectQuery))]
[JsonSerializable(typeof(V1RelayWishQuery))]
[JsonSerializable(typeof(AlertMuteRequest))]
internal sealed partial class NetworkV1Json : JsonSerializerContext
{
    /// <summary>The instance with the contracts' conventions.</summary>
    public static NetworkV1Json Instance { get; } = new(ContractJson.CreateOptions());
}
