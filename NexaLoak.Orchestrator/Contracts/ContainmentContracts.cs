using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record UpdateContainmentRequest(
    [property: Description("False also forgets the settings, the evidence and all decisions about users.")] bool? Enabled = null,
    [property: Description("How many banned addresses are replaced within 24 hours. The default is 12.")] int? AddressesPerDay = null,
    [property: Description("A user with two servers counts half at each. Null or 0 for unlimited.")] int? UsersPerServer = null,
    [property: Description("Accept that private servers use the fleet's domain and certificate.")] bool? AllowDomain = null
) : PatchRequest;

internal sealed record ContainmentResponse(
    bool Enabled,
    int AddressesPerDay,
    [property: Description("Null for unlimited.")] int? UsersPerServer,
    bool AllowDomain,
    [property: Description("The servers that only some users know while the mode is on.")] IReadOnlyList<string> PrivateServers,
    [property: Description("The servers that stay in DNS, and serve subscriptions.")] IReadOnlyList<string> PublicServers,
    int NeededPrivateServers,
    string? QuarantineServer,
    int QuarantinedUsers,
    [property: Description("Users outside quarantine who have no working address.")] int WaitingUsers,
    [property: Description("What the last 24 hours have left of addressesPerDay.")] int AddressesLeft,
    [property: Description("Why the mode cannot keep addresses private, with the remedies.")] IReadOnlyList<Message> Problems
);

internal sealed record UpdateSuspectRequest(string Name, [property: OneOf("trust", "release", "quarantine")] string Action);

internal sealed record SuspectResponse(
    string Name,
    [property: OneOf("quarantined", "suspected", "trusted", "cleared")] string Status,
    [property: Description("The estimated probability that the user leaks, from 0 to 1.")] double Suspicion,
    [property: Description("Whether the status is an operator's decision.")] bool ByOperator,
    [property: Description("When the user was trusted, released or quarantined.")] DateTimeOffset? Since,
    [property: Description("The banned addresses that the user knew, oldest first.")] IReadOnlyList<SuspectBan> Bans,
    [property: Description("Whether the user has no working address.")] bool Waiting
);

internal sealed record SuspectBan(
    string Address,
    DateTimeOffset BannedAt,
    DateTimeOffset KnownSince,
    [property: Description("How many users were given the address.")] int Users
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(UpdateContainmentRequest))]
[JsonSerializable(typeof(ContainmentResponse))]
[JsonSerializable(typeof(UpdateSuspectRequest))]
[JsonSerializable(typeof(Page<SuspectResponse>))]
internal sealed partial class ContainmentJson : JsonSerializerContext;
