using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>The fields that a caller can set for one user or for many.</summary>
internal abstract record UserSettings(
    [property: Description("When access ends. Null for never. Sending it, even as null, ends an on-hold period.")]
        DateTimeOffset? ExpiresAt = null,
    [property: Description("Duration of access, counted from the first real use. Null for none.")] double? HoldSeconds = null,
    [property: Description("Must not be null.")] bool? Enabled = null,
    [property: Description("Traffic limit per period. Null or 0 for unlimited.")] ulong? QuotaBytes = null,
    [property: Description("Length of the quota period, at most 3660. Null or 0 for a period that never ends.")] uint? ResetDays = null,
    [property: Description("Maximum number of devices, by hardware ID and by network. Null or 0 for unlimited.")] uint? MaxDevices = null,
    IReadOnlyList<string>? Groups = null,
    [property: Description("At most 512 characters. Null for an empty note.")] string? Note = null
) : PatchRequest
{
    [Description("Resets the usage on this day of each month, 1 to 31 in UTC. It replaces resetDays, and the reverse. Null or 0 for none.")]
    public uint? ResetDayOfMonth { get; init; }

    [Description("Instead of expiresAt, text such as '30 days', '+30d', '2027-01-31' or 'never'.")]
    public string? ExpiresText { get; init; }

    [Description("Whether the duration in expiresText counts from the first real use.")]
    public bool? OnHold { get; init; }

    [Description("Instead of quotaBytes, text such as '1,5GB', '+10GB' or 'unlimited'.")]
    public string? QuotaText { get; init; }

    [Description("Instead of resetDays or resetDayOfMonth, text such as '30d', 'monthly', 'monthly:15' or 'never'.")]
    public string? ResetText { get; init; }

    [Description("A new user buys this plan, and the other fields override it. An existing user only remembers it for renewals.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Plan { get; init; }

    [Description(ForceRequest.Meaning), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Force { get; init; }
}

/// <summary>The settings and the credentials of one user.</summary>
internal sealed record UserRequest(
    string Name,
    DateTimeOffset? ExpiresAt = null,
    double? HoldSeconds = null,
    bool? Enabled = null,
    ulong? QuotaBytes = null,
    uint? ResetDays = null,
    uint? MaxDevices = null,
    IReadOnlyList<string>? Groups = null,
    string? Note = null
) : UserSettings(ExpiresAt, HoldSeconds, Enabled, QuotaBytes, ResetDays, MaxDevices, Groups, Note)
{
    [Description("Instead of quotaBytes, the balance's new limitBytes. A raise goes to the quota, and a cut takes the extra data first.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? LimitBytes { get; init; }

    [Sensitive, Description("The credential in the user's links. A new user gets a random one by default.")]
    public string? Uuid { get; init; }

    [Sensitive, Description("A separate UUID for VMess. Null to use uuid.")]
    public string? VmessId { get; init; }

    [Sensitive, Description("A separate password for Trojan. Null to use uuid.")]
    public string? TrojanPassword { get; init; }

    [Sensitive, Description("A separate password for Shadowsocks. Null to use uuid.")]
    public string? ShadowsocksPassword { get; init; }

    [Sensitive, Description("Separate credentials by protocol, as in the response. An empty one means uuid, and an absent one stays.")]
    public IReadOnlyDictionary<string, string>? Credentials { get; init; }
}

internal sealed record ListUsersRequest(
    [property: OneOf("active", "disabled", "expired", "quota_exceeded", "on_hold")] string? State = null,
    string? Group = null,
    [property: Description("Text in the name or the note, or a UUID, password, link or subscription URL.")] string? Search = null,
    int? Limit = null,
    string? Cursor = null
) : PageRequest(Limit, Cursor)
{
    [Description("Whether the user had traffic in the last 90 seconds.")]
    public bool? Online { get; init; }

    [Description("Only users who will expire within this many days.")]
    public double? ExpiringDays { get; init; }

    [Description("Only users who were neither seen nor added in this many days.")]
    public double? InactiveDays { get; init; }

    [
        Description("Whether the user can connect, and has used at least 80 % of the data."),
        JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)
    ]
    public bool? LowOnData { get; init; }

    [OneOf("name", "created", "expires", "usage", "quota", "lastSeen"), Description("The default is name. Unlimited sorts highest.")]
    public string? Sort { get; init; }

    public bool? Descending { get; init; }

    [Description("Number of users to skip, instead of a cursor.")]
    public int? Offset { get; init; }
}

internal sealed record RenameUserRequest(string Name, string NewName);

internal sealed record RenewUserRequest(
    string Name,
    [property: Description("Days, 0 to 365, for which the old UUID still works. Use 0 after a leak.")] int GraceDays
);

internal sealed record UserQrCodeRequest(string Name, [property: Description("An index into the user's links.")] int Link = 0);

internal sealed record UserResponse(
    string Name,
    [property: Description("The credential in the user's links. Null in a dry run, and in the repeated result for a removed user.")]
        string? Uuid,
    [property: OneOf("active", "disabled", "expired", "quota_exceeded", "on_hold")] string State,
    bool Enabled,
    DateTimeOffset CreatedAt,
    DateTimeOffset? ExpiresAt,
    double? HoldSeconds,
    IReadOnlyList<string> Groups,
    uint? MaxDevices,
    [property: Description("Null unless the user has a device limit.")] int? ConnectedDevices,
    [property: Description("Traffic from the user in the current period.")] ulong UploadBytes,
    [property: Description("Traffic to the user in the current period.")] ulong DownloadBytes,
    ulong? QuotaBytes,
    uint? ResetDays,
    [property: Description("When the current quota period ends.")] DateTimeOffset? ResetsAt,
    DateTimeOffset? LastSeenAt,
    string Note
)
{
    [Description("Null in lists and dry runs, and while the fleet serves no subscriptions.")]
    public string? SubscriptionUrl { get; init; }

    [Description("The secret path of the subscription. It differs from the UUID, except for older users. Null in lists and dry runs.")]
    public string? SubscriptionToken { get; init; }

    [Description("Why the fleet serves no subscriptions, and the remedy. Null if it does, and in lists.")]
    public string? SubscriptionProblem { get; init; }

    [Description("Why the connection URIs are about to stop working. Null if they are not, and in lists.")]
    public string? LinkWarning { get; init; }

    [Description("Why the user has no links. Null if there are some, and in lists.")]
    public string? LinkProblem { get; init; }

    [Description("Why the user may be unable to connect, the most certain cause first. Null in lists and dry runs.")]
    public IReadOnlyList<Message>? ConnectionProblems { get; init; }

    [Description("What an update or a rotation does to the links that users hold. Null if nobody is affected.")]
    public AccessImpact? Impact { get; init; }

    [Description("Subscription URLs, then connection URIs. Null in lists, and empty in a dry run.")]
    public IReadOnlyList<string>? Links { get; init; }

    [Description("What each connection URI in links is. Null in lists, and empty in a dry run.")]
    public IReadOnlyList<LinkDetails>? LinkDetails { get; init; }

    [Description("Whether the user had traffic in the last 90 seconds.")]
    public bool Online { get; init; }

    [Description("Networks that are over the device limit. They are refused once that has lasted 30 seconds.")]
    public int RefusedDevices { get; init; }

    [Description("Where the device limit that this request sets cannot hold. Null otherwise.")]
    public IReadOnlyList<Message>? DeviceWarnings { get; init; }

    [Description("When an app last downloaded the subscription. It lags by about ten seconds.")]
    public DateTimeOffset? LastFetchAt { get; init; }

    [Description("That app and its version, such as v2rayNG/2.3.5. Null if it is unknown.")]
    public string? LastFetchApp { get; init; }

    [Description("Data beyond quotaBytes in the current period: top-ups, and what was left at a renewal.")]
    public ulong TopUpBytes { get; init; }

    [Description("What the account has left, and until when.")]
    public BalanceResponse Balance
    {
        get => field ?? BalanceResponse.FromEarlierVersion(this);
        init;
    }

    [Description("The plan that a renewal repeats. If it has been removed, termDays applies.")]
    public string? Plan { get; init; }

    [Description("The time of the last sale or renewal. Null if it is unknown.")]
    public double? TermDays { get; init; }

    [Description("Whether the account has a plan or a term that a renewal can repeat.")]
    public bool CanRenew { get; init; }

    [Description("The time that such a renewal adds. Null if there is none, or the plan has no end.")]
    public double? RenewalDays { get; init; }

    [Description("The last five changes of the time, the data or the reset schedule, the latest first. Null in lists.")]
    public IReadOnlyList<PurchaseResponse>? Purchases { get; init; }

    [Description("The day of each month, in UTC, on which the usage is reset.")]
    public uint? ResetDayOfMonth { get; init; }

    [Description("Null if VMess uses uuid, and in a dry run.")]
    public string? VmessId { get; init; }

    [Description("Null if Trojan uses uuid, and in a dry run.")]
    public string? TrojanPassword { get; init; }

    [Description("Null if Shadowsocks uses uuid, and in a dry run.")]
    public string? ShadowsocksPassword { get; init; }

    [Description(
        "All that differ from uuid, by vmess, trojan, shadowsocks, hysteria or shadowsocks-2022. Null for none, and in a dry run."
    )]
    public IReadOnlyDictionary<string, string>? Credentials { get; init; }
}

internal sealed record LinkDetails(
    [property: Description("An index into the user's links.")] int Link,
    [property: Description("Such as 'vless, tcp, reality, port 443'.")] string Summary,
    [property: Description("The apps that can use it, the best first.")] IReadOnlyList<string> Apps
);

/// <summary>How many users need the seller's attention. Disabled users count in none of the groups.</summary>
internal sealed record UserAttentionResponse(
    int Expired,
    int QuotaExceeded,
    [property: Description("Active users who will expire within three days.")] int Expiring,
    [property: Description("As in the filter lowOnData.")] int LowOnData
);

internal sealed record RemovedUserResponse(
    string Name,
    [property: Description("The unmanaged inbounds that still admit the user. Null for none.")] string? Notice = null
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(ListUsersRequest))]
[JsonSerializable(typeof(UserRequest))]
[JsonSerializable(typeof(RenameUserRequest))]
[JsonSerializable(typeof(RenewUserRequest))]
[JsonSerializable(typeof(ExtendUserRequest))]
[JsonSerializable(typeof(UndoPurchaseRequest))]
[JsonSerializable(typeof(BulkUsersRequest))]
[JsonSerializable(typeof(BulkUsersResponse))]
[JsonSerializable(typeof(UserUsageResponse))]
[JsonSerializable(typeof(UserAttentionResponse))]
[JsonSerializable(typeof(Page<UserResponse>))]
[JsonSerializable(typeof(RemovedUserResponse))]
[JsonSerializable(typeof(UserQrCodeRequest))]
[JsonSerializable(typeof(QrCodeResponse))]
internal sealed partial class UsersJson : JsonSerializerContext;
