using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>The JSON conventions of all requests and responses.</summary>
internal static class ContractJson
{
    /// <summary>Options for one serializer context. A context takes ownership of them, so they cannot be shared.</summary>
    public static JsonSerializerOptions CreateOptions() =>
        new()
        {
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            Converters = { new TimestampConverter() },
        };
}
