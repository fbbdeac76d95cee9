using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record FleetStatusResponse(
    string Cluster,
    [property: OneOf("healthy", "recovering", "needs_attention")] string Health,
    [property: Description("The health in one sentence, for people.")] string Summary,
    DateTimeOffset? HealthChangedAt,
    [property: Description("Null while this node knows no leader.")] string? Leader,
    int Servers,
    int HealthyServers,
    [property: Description("The node that answers.")] LocalNodeState Node,
    IReadOnlyList<DegradedControllerState> DegradedControllers
);

internal sealed record LocalNodeState(
    string Name,
    string Version,
    [property: OneOf("leader", "voter", "exit")] string Role,
    [property: Description("Whether its copy of the state is current.")] bool Ready,
    double UptimeSeconds,
    ulong Term,
    ulong AppliedIndex,
    string? Error
);

/// <summary>A controller that has failed and is being retried.</summary>
internal sealed record DegradedControllerState(string Server, string Controller, DateTimeOffset FirstFailedAt);

internal sealed record ServerResponse(
    string Name,
    [property: Description("Null for a member that has never reported.")] string? Address,
    string? Ipv6Address,
    [property: OneOf("leader", "voter", "standby", "exit")] string? Role,
    [property: OneOf("unknown", "new", "healthy", "down", "silent", "crashed", "banned", "drained")] string State,
    DateTimeOffset? StateChangedAt,
    [property: Description("Whether DNS has its address.")] bool Published,
    [property: Description("Why it is not published, or another remark.")] string? Reason,
    string? Country,
    string? Provider,
    int? ConnectedUsers,
    [property: Description("0 to 1.")] double? CpuUsage,
    [property: Description("0 to 1.")] double? MemoryUsage,
    uint? LatencyMs,
    double? MegabitsPerSecond,
    [property: Description("Servers that reach its VPN port.")] IReadOnlyList<string> ReachableFrom,
    IReadOnlyList<string> UnreachableFrom,
    [property: Description("Networks whose observers do not reach it.")] IReadOnlyList<string>? BlockedFrom = null,
    [property: Description("Whether it only forwards users to the other servers.")] bool? Entry = null,
    [property: Description("The name of its location in users' apps.")] string? Title = null
);

internal sealed record IncidentResponse(
    ulong Number,
    DateTimeOffset OccurredAt,
    [property: Description("Such as crashed or drained. Later versions may add kinds.")] string Kind,
    string Server,
    string Address,
    string? Note
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(FleetStatusResponse))]
[JsonSerializable(typeof(Page<ServerResponse>))]
[JsonSerializable(typeof(Page<IncidentResponse>))]
internal sealed partial class FleetStatusJson : JsonSerializerContext;
