using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>The JSON of the API: strict about types and missing members, indifferent to members that the client does not use.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(CloudflareEnvelope))]
[JsonSerializable(typeof(IReadOnlyList<Zone>))]
[JsonSerializable(typeof(IReadOnlyList<DnsRecord>))]
[JsonSerializable(typeof(NewDnsRecord))]
[JsonSerializable(typeof(ModifiedDnsRecord))]
[JsonSerializable(typeof(ObjectId))]
internal sealed partial class CloudflareJsonContext : JsonSerializerContext;
