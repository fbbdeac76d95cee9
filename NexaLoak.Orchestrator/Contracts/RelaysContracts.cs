using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record RelayResponse(
    ulong Id,
    [property: Description("The server that users reach through this relay.")] string Server,
    [property: Description("The server that forwards the traffic.")] string RelayServer,
    [property: Description("The address that users connect to.")] string Address,
    [property: OneOf("pending", "up", "down")] string State,
    IReadOnlyList<RelayPortMapping> Ports,
    [property: Description("Whether the server connects to the relay server, because it is behind NAT.")] bool Reverse,
    string? Error
);

internal sealed record RelayPortMapping(int PublicPort, int TargetPort);

internal sealed record RelayServerRequest([property: Description("In API v1 the default is this server.")] string? Server = null);

internal sealed record RelayServerResponse(
    string Name,
    string Address,
    [property: Description("Whether it may forward traffic to other servers.")] bool Enabled
);

internal sealed record PublicAddressRequest(string Name, [property: Description("An IPv4 address.")] string Address);

internal sealed record PublicAddressResponse(string Name, string Address);

internal sealed record NatRequest(
    [property: Description("The IPv4 address of the relay server to prefer.")] string? PreferredRelay = null,
    [property: Description("Ports to forward besides the VPN service's.")] IReadOnlyList<int>? AddPorts = null,
    IReadOnlyList<int>? RemovePorts = null
);

internal sealed record NatResponse(
    string? PreferredRelay,
    [property: Description("Whether that server relays traffic. Null without a preference.")] bool? PreferredRelayAvailable,
    [property: Description("Ports that are forwarded besides the VPN service's.")] IReadOnlyList<int> Ports
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(Page<RelayResponse>))]
[JsonSerializable(typeof(RelayServerRequest))]
[JsonSerializable(typeof(Page<RelayServerResponse>))]
[JsonSerializable(typeof(PublicAddressRequest))]
[JsonSerializable(typeof(PublicAddressResponse))]
[JsonSerializable(typeof(NatRequest))]
[JsonSerializable(typeof(NatResponse))]
internal sealed partial class RelaysJson : JsonSerializerContext;
