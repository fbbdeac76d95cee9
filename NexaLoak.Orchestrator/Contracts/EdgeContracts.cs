using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record EdgeBackendResponse(
    string Server,
    [property: OneOf("up", "down")] string State,
    long OpenConnections,
    [property: Description("Connections since HAProxy started.")] long TotalConnections
);

internal sealed record EntryResponse(
    string Name,
    bool Entry,
    [property: Description("The TCP port that an entry server forwards.")] int Port,
    [property: Description("Whether it has ever been an exit node, with the users' credentials and the keys.")] bool HeldSecrets,
    [property: Description("If false, the server changes its role only when contact returns.")] bool Reachable
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(EntryResponse))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(Page<EdgeBackendResponse>))]
internal sealed partial class EdgeJson : JsonSerializerContext;
