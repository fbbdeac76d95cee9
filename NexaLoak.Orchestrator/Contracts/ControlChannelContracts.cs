using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record JoinTokenRequest(
    [property: Description("The only name that the server may have.")] string? Name = null,
    [property: Description("The only IPv4 address that the server may have.")] string? Address = null,
    [property: Limit("expir", "until", "valid", "duration", "ttl", "seconds"), Description("Lifetime, 1 to 60. The default is 60.")]
        int? Minutes = null,
    [property: Description("True if the server joins as an entry server, which receives no secrets.")] bool? Entry = null
);

internal sealed record JoinTokenResponse(
    [property: Description("Shown once. Null in a dry run.")] string? Token,
    string? Name,
    string? Address,
    DateTimeOffset ExpiresAt,
    [property: Description("The line to run as root on the new server. Null in a dry run.")] string? Command = null
);

internal sealed record ServerLogResponse(string Name, [property: Description("Oldest first.")] IReadOnlyList<string> Lines);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(JoinTokenRequest))]
[JsonSerializable(typeof(JoinTokenResponse))]
[JsonSerializable(typeof(ServerLogResponse))]
internal sealed partial class ControlChannelJson : JsonSerializerContext;
