using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record UpdateServerRequest(
    string Name,
    [property: Description("The name of its location in users' apps. Null or blank removes it.")] string? Title = null,
    [property: Description("A two-letter code, an English name or a flag. Null or blank restores the server's own setting.")]
        string? Country = null
) : PatchRequest;

internal sealed record ServerLocationResponse(
    string Name,
    string? Title,
    [property: Description("The country that was set, or else the server's own setting.")] string? Country,
    [property: Description("Whether the country comes from the server's own configuration.")] bool CountryFromConfig
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(UpdateServerRequest))]
[JsonSerializable(typeof(ServerLocationResponse))]
internal sealed partial class LocationJson : JsonSerializerContext;
