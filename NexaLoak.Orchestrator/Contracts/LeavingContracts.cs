using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record DrainResponse(
    string Name,
    bool Drained,
    [property: Description("At 0 the server's address stays in DNS until another server is published.")] int OtherPublishedServers
);

internal sealed record ServerRemovalRequest(
    string Name,
    [property: Description("True for a compromised server, which is locked out at once.")] bool? Seized = null,
    [property: Description("Time between draining and removal. The default is 600.")] int? WaitSeconds = null,
    [property: Description("The CA's signature on the seizure, in hexadecimal. 'nexaloak servers remove' creates it.")]
        string? Signature = null
);

internal sealed record ServerRemovalResponse(
    string Name,
    bool Seized,
    [property: Description("0 for a seized or crashed server.")] int WaitSeconds,
    [property: Description("A repeated request can only make it earlier.")] DateTimeOffset RemovalAt,
    int OtherPublishedServers
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(ServerRemovalRequest))]
[JsonSerializable(typeof(DrainResponse))]
[JsonSerializable(typeof(ServerRemovalResponse))]
internal sealed partial class LeavingJson : JsonSerializerContext;
