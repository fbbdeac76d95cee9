using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record BanResponse(
    string Server,
    string Address,
    [property: OneOf("none", "suspected", "banned"), Description("A suspected server stays in DNS.")] string State,
    [property: OneOf("unknown", "reachable", "stalled", "connection_limited", "sni_blocked", "port_blocked", "ip_blocked")] string? Kind,
    [property: Description("The networks from which the server is blocked.")] IReadOnlyList<string> Networks,
    [property: Description("Why a suspected server stays in DNS.")] string? HoldReason,
    [property: Description("Whether an operator has confirmed the ban.")] bool Confirmed,
    DateTimeOffset? StartedAt,
    IReadOnlyList<BanObservation> Observations
);

internal sealed record BanObservation(
    string Observer,
    string Network,
    string? Country,
    [property: OneOf("unknown", "reachable", "stalled", "connection_limited", "sni_blocked", "port_blocked", "ip_blocked")] string Result,
    DateTimeOffset? ChangedAt,
    string? Evidence
);

internal sealed record ObserverResponse(
    string Name,
    [property: Description("The networks from which it has reported.")] IReadOnlyList<ObserverNetwork> Networks,
    [property: Description("Why its last round failed.")] string? Error,
    DateTimeOffset? FailureStartedAt,
    [property: Description("A problem that did not stop its last round.")] string? Warning,
    ObserverQuota? Quota,
    [property: Description("The time between its routine rounds.")] double IntervalSeconds
);

internal sealed record ObserverQuota(
    string Observer,
    [property: Description("What routine rounds need for the current servers.")] int TestsPerHour,
    int FreeTestsPerHour
);

internal sealed record ObserverNetwork(
    string Network,
    string? Country,
    DateTimeOffset LastSeenAt,
    [property: Description("Whether it reaches no server at all. Its reports are then ignored.")] bool Isolated
);

internal sealed record ObserverConfigResponse(
    IReadOnlyList<string> Observers,
    [property: Description("The shortest interval of any observer.")] double IntervalSeconds,
    IReadOnlyList<ObserverQuota> Quotas,
    IReadOnlyList<ObserverInterval> Intervals
);

internal sealed record ObserverInterval(
    string Observer,
    [property: Description("The time between its routine rounds.")] double IntervalSeconds
);

internal sealed record CreateProbeRequest(
    string Name,
    [property: Description("The network that the probe runs in. The default is its name.")] string? Network = null,
    string? Country = null
);

internal sealed record ProbeResponse(
    string Name,
    string Network,
    string? Country,
    [property: Description("Null until it has reported.")] DateTimeOffset? LastSeenAt
);

internal sealed record ProbeTokenResponse(
    string Name,
    string Network,
    string? Country,
    [property: Description("The argument of 'nexaloak bans probes run'. It is shown only once, and is null in a dry run.")] string? Token
);

internal sealed record SpareAddressRequest(string Name, [property: Description("A further IPv4 address of the server.")] string Address);

internal sealed record SpareAddressResponse(
    string Server,
    string Address,
    [property: OneOf("untested", "ready", "unreachable", "in_use"), Description("Only a ready one replaces a blocked address.")]
        string State,
    DateTimeOffset ChangedAt
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(RemovedResponse))]
[JsonSerializable(typeof(Page<BanResponse>))]
[JsonSerializable(typeof(Page<ObserverResponse>))]
[JsonSerializable(typeof(ObserverConfigResponse))]
[JsonSerializable(typeof(CreateProbeRequest))]
[JsonSerializable(typeof(Page<ProbeResponse>))]
[JsonSerializable(typeof(ProbeTokenResponse))]
[JsonSerializable(typeof(SpareAddressRequest))]
[JsonSerializable(typeof(Page<SpareAddressResponse>))]
internal sealed partial class BansJson : JsonSerializerContext;
