using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record MeshResponse(
    bool Enabled,
    MeshSettingsResponse Settings,
    [property: Description("Increases whenever the routing table changes.")] ulong RoutesVersion,
    string RoutesHash,
    IReadOnlyList<MeshLatencyOverride> LatencyOverrides,
    IReadOnlyList<MeshServer> Servers
);

internal sealed record MeshServer(
    string Name,
    [property: Description("The server's address inside the mesh.")] string Address,
    [property: Description("Latency that a route must save to pass through this server.")] double CostMs,
    [property: Description("The version of the routing table that the server uses.")] ulong RoutesVersion,
    bool UpToDate,
    string? Error,
    IReadOnlyList<MeshServerLink> Links
);

internal sealed record MeshServerLink(
    string To,
    [property: Description("Latency of the direct link. Null if it is down.")] double? LatencyMs,
    [property: Description("The servers that packets pass, ending with the destination.")] IReadOnlyList<string> Hops
);

internal sealed record MeshLatencyOverride(
    [property: Description("A server, or 'any'.")] string From,
    [property: Description("A server, or 'any'.")] string To,
    double LatencyMs
);

internal sealed record MeshSettingsRequest(
    double? SendPingIntervalSeconds = null,
    double? PeerAliveTimeoutSeconds = null,
    double? TimeoutCheckIntervalSeconds = null,
    double? RecalculateCoolDownSeconds = null,
    double? JitterToleranceMs = null,
    double? JitterToleranceMultiplier = null,
    double? DampingResistance = null,
    double? AdditionalCostMs = null,
    bool? StaticMode = null
);

internal sealed record MeshSettingsResponse(
    double SendPingIntervalSeconds,
    [property: Description("Maximum time until traffic is rerouted after a link fails.")] double PeerAliveTimeoutSeconds,
    [property: Description("Ping interval of a link that does not answer.")] double TimeoutCheckIntervalSeconds,
    [property: Description("Minimum time between route changes, unless a link comes up or fails.")] double RecalculateCoolDownSeconds,
    [property: Description("Latency change that is ignored.")] double JitterToleranceMs,
    double JitterToleranceMultiplier,
    [property: Description("Weight of the previous latency in a new measurement, from 0 to below 1.")] double DampingResistance,
    [property: Description("The default cost of passing through a server.")] double AdditionalCostMs,
    [property: Description("Whether routes are set manually.")] bool StaticMode
);

internal sealed record MeshPathRequest(string From, string To);

internal sealed record MeshPathResponse(
    [property: Description("The servers that packets pass, including both ends.")] IReadOnlyList<string> Servers,
    [property: Description("Null if a link on the path is down.")] double? LatencyMs,
    [property: Description("Latency of the direct link. Null if it is down.")] double? DirectLatencyMs
);

internal sealed record MeshCostRequest(
    string Name,
    [property: Description("Latency that a route must save to pass through the server. Null removes the override.")] double? CostMs = null
);

internal sealed record MeshCostResponse(string Name, [property: Description("Null without an override.")] double? CostMs);

internal sealed record MeshLatencyRequest(
    [property: Description("A server, or 'any'.")] string From,
    [property: Description("A server, or 'any'.")] string To,
    [property: Description("Replaces the measured latency. Null removes the override.")] double? LatencyMs = null
);

internal sealed record MeshLatencyResponse(
    string From,
    string To,
    [property: Description("Null without an override.")] double? LatencyMs,
    [property: Description("All overrides of the mesh.")] IReadOnlyList<MeshLatencyOverride> LatencyOverrides
);

internal sealed record MeshMessageRequest([property: Description("One line.")] string Text);

internal sealed record MeshMessageResponse(string From, string Text, DateTimeOffset ReceivedAt);

internal sealed record MeshDeliveryResponse(IReadOnlyList<string> Recipients);

internal sealed record CreateExternalPeerRequest(
    string Name,
    [property: Description("The peer's WireGuard public key, in Base64.")] string PublicKey,
    [property: Description("Determines the peer's address. The default is a free ID.")] ulong? Id = null,
    [property: Description("The server that the peer connects to. The default is the one with the fewest peers.")] string? Gateway = null
);

internal sealed record MoveExternalPeerRequest(string Name, string Gateway);

internal sealed record ExternalPeerResponse(
    ulong Id,
    string Name,
    [property: Description("The peer's address inside the mesh.")] string Address,
    [property: Description("Null if the server has left the fleet.")] string? Gateway,
    string PublicKey,
    DateTimeOffset CreatedAt
)
{
    [Description(
        "The WireGuard configuration, without the private key. Null in lists and dry runs, and if the gateway is not in the mesh."
    )]
    public string? Configuration { get; init; }
}

internal sealed record EtherGuardConfigResponse(
    [property: Description("The parts of the manage API that have a password.")] IReadOnlyList<string> EnabledParts,
    IReadOnlyList<string> DisabledParts,
    [property: Description("Whether EdgeTemplate names a file, which is not supported.")] bool TemplateIgnored,
    [property: Description("Mesh settings in the file, as NAME=VALUE. They are not applied.")] IReadOnlyList<string> IgnoredSettings
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(RemovedResponse))]
[JsonSerializable(typeof(MeshResponse))]
[JsonSerializable(typeof(MeshSettingsRequest))]
[JsonSerializable(typeof(MeshPathRequest))]
[JsonSerializable(typeof(MeshPathResponse))]
[JsonSerializable(typeof(MeshCostRequest))]
[JsonSerializable(typeof(MeshCostResponse))]
[JsonSerializable(typeof(MeshLatencyRequest))]
[JsonSerializable(typeof(MeshLatencyResponse))]
[JsonSerializable(typeof(MeshMessageRequest))]
[JsonSerializable(typeof(Page<MeshMessageResponse>))]
[JsonSerializable(typeof(MeshDeliveryResponse))]
[JsonSerializable(typeof(CreateExternalPeerRequest))]
[JsonSerializable(typeof(MoveExternalPeerRequest))]
[JsonSerializable(typeof(Page<ExternalPeerResponse>))]
[JsonSerializable(typeof(EtherGuardConfigResponse))]
internal sealed partial class MeshJson : JsonSerializerContext;
