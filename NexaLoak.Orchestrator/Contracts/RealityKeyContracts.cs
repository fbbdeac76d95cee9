using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record RealityKeyRequest(
    [property: Sensitive, Description("The private key, or the output of 'xray x25519'. No response contains it.")] string PrivateKey
) : ForceRequest;

internal sealed record RealityKeyResponse(
    [property: Description("The public key of the stable revision.")] string PublicKey,
    [property: Description("The public key that is being rolled out. Null if there is none.")] string? PendingPublicKey,
    [property: Description("Whether the VPN config uses the key.")] bool InUse,
    [property: Description("Whether a seized server may have had the key.")] bool Compromised,
    DateTimeOffset UpdatedAt,
    string UpdatedBy
);

internal sealed record RealityKeyUpdateResponse(
    [property: Description("Null in the dry run of a rotation.")] string? PublicKey,
    [property: Description("False if the fleet already had this key.")] bool Changed,
    [property: Description("Whether the VPN config uses the key.")] bool InUse,
    [property: Description("Whether it is tested on one server before the others use it. See getVpnRollout.")] bool RollingOut,
    [property: Description("The impact as text.")] string? Warning,
    [property: Description("Null if no user is affected.")] AccessImpact? Impact = null
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(ForceRequest))]
[JsonSerializable(typeof(RealityKeyRequest))]
[JsonSerializable(typeof(RealityKeyResponse))]
[JsonSerializable(typeof(RealityKeyUpdateResponse))]
internal sealed partial class RealityKeyJson : JsonSerializerContext;
