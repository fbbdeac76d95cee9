using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Raft.Transport.Grpc.Admin.Requests;

/// <summary>Reads the bodies of requests. An unknown property is an error, so that a misspelled one does not change the meaning.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false
)]
[JsonSerializable(typeof(MembersRequest))]
[JsonSerializable(typeof(LeaderRequest))]
[JsonSerializable(typeof(VersionRequest))]
internal sealed partial class AdminJson : JsonSerializerContext
{
    /// <summary>An empty body counts as an empty object.</summary>
    /// <exception cref="AdminException">The body is not such a request.</exception>
    public static T Read<T>(ReadOnlySpan<byte> body, JsonTypeInfo<T> type, string example)
    {
        try
        {
            return JsonSerializer.Deserialize(body.IsEmpty ? "{}"u8 : body, type) ?? throw Invalid("The body is null", example);
        }
        catch (JsonException error)
        {
            throw Invalid($"The body has invalid JSON, an unknown property or a wrong value at {error.Path ?? "$"}", example);
        }
    }

    public static AdminException Invalid(string problem, string example) =>
        new(StatusCodes.Status400BadRequest, $"{problem}. Send a body like {example}.");
}
