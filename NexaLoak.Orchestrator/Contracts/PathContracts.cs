using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record PathRequest(
    [property: Description("The inbound's name. Absent: for each kind of app, the first inbound that can have the path.")]
        string? Inbound = null,
    [property: Description("The SNI.")] string? ServerName = null,
    [property: Description("The browser that apps imitate, such as firefox.")] string? Fingerprint = null,
    [property: Description("Splits the handshake: bytes and milliseconds, such as 100-200,10-20.")] string? Fragment = null,
    [property: Description("The name or address of a proxy or CDN.")] string? Address = null,
    [property: Description("The port of that proxy.")] int? Port = null,
    [property: Description("The name of the link.")] string? Title = null,
    [property: Description("Whether apps use the path only when the ordinary ones fail. Absent: true.")] bool? Reserve = null
) : ForceRequest;

internal sealed record PathRemovalRequest([property: Description("The path's ID in getVpnInbounds.")] string Id) : ForceRequest;

internal sealed record ReservesRequest(
    [property: Description("Their TCP and UDP port. Absent: 2087, or 2083 if that is vpn.port.")] int? Port = null
) : ForceRequest;

internal sealed record ClientPathStatus(
    [property: Description("Stays the same while the path keeps its inbound and its settings.")] string Id,
    [property: Description("The position in the inbound's list, from 1.")] int Number,
    [property: Description("Whether users get a link to it.")] VpnFeature Link,
    [property: Description("Servers whose check passes through it. If both lists are empty, it is untested.")]
        IReadOnlyList<string> WorkingServers,
    [property: Description("Servers where that check fails, or its port is closed.")] IReadOnlyList<string> FailingServers,
    [property: Description("Why it fails or is untested, if that is known.")] string? Reason = null
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PathRequest))]
[JsonSerializable(typeof(PathRemovalRequest))]
[JsonSerializable(typeof(ReservesRequest))]
[JsonSerializable(typeof(VpnTemplateUpdateResponse))]
internal sealed partial class PathJson : JsonSerializerContext;
