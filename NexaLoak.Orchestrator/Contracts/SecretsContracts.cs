using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record SecretRequest(string Name, [property: Sensitive, Description("No response ever contains it.")] string Value);

internal sealed record SecretResponse(string Name, DateTimeOffset UpdatedAt, string UpdatedBy)
{
    [Description("After setting it: why a token may not work, that renewal may replace a certificate, or a likely typo in the name.")]
    public string? Warning { get; init; }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(SecretRequest))]
[JsonSerializable(typeof(Page<SecretResponse>))]
[JsonSerializable(typeof(RemovedResponse))]
internal sealed partial class SecretsJson : JsonSerializerContext;
