using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record ExtendUserRequest(
    string Name,
    [property: Limit("expir", "duration"), Description("Days to add to the expiry or the on-hold period. An expired user counts from now.")]
        double? Days = null,
    [property: Limit("quota", "limit", "traffic", "gb"), Description("Bytes to add to the quota.")] ulong? Bytes = null,
    [property: Description("Instead of days and bytes, text such as '30d', '10GB' or '30d 10GB'. '-3d' takes time back.")] string? By = null
)
{
    public const string Renewal = "renewal";
    public const string TopUp = "top_up";

    [OneOf(Renewal, TopUp), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("A renewal also starts a new quota period, and bytes is the new quota. A top-up adds bytes to the current period only.")]
    public string? Kind { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("The plan of a renewal. A renewal without a plan, time or data repeats the account's plan, or else its last term.")]
    public string? Plan { get; init; }
}

/// <summary>One change to the users who match all the given conditions.</summary>
internal sealed record BulkUsersRequest([property: OneOf("extend", "enable", "disable", "reset", "edit", "delete", "renew")] string Action)
    : UserSettings
{
    public IReadOnlyList<string>? Names { get; init; }

    [Description("Must be true if there are neither names nor filters.")]
    public bool? All { get; init; }

    [OneOf("active", "disabled", "expired", "quota_exceeded", "on_hold")]
    public string? State { get; init; }

    [Description("A filter, as in listUsers.")]
    public string? Group { get; init; }

    [Sensitive, Description("A filter, as in listUsers.")]
    public string? Search { get; init; }

    [Description("A filter, as in listUsers.")]
    public bool? Online { get; init; }

    [Description("A filter, as in listUsers.")]
    public double? ExpiringDays { get; init; }

    [Description("A filter, as in listUsers.")]
    public double? InactiveDays { get; init; }

    [Description("A filter, as in listUsers."), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? LowOnData { get; init; }

    [Sensitive, Description("The selection that the dry run returned. No other users change. Required unless there are names.")]
    public string? Selection { get; init; }

    [Description("For extend, as in extendUser.")]
    public double? Days { get; init; }

    [Description("For extend, as in extendUser.")]
    public ulong? Bytes { get; init; }

    [Description("For extend, as in extendUser.")]
    public string? By { get; init; }

    [OneOf(ExtendUserRequest.Renewal, ExtendUserRequest.TopUp), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [Description("For extend, as in extendUser.")]
    public string? Kind { get; init; }

    [Description("For renew, as in rotateUserLinks.")]
    public int? GraceDays { get; init; }

    [Description("For renew: only the users whose credentials a compromised server held.")]
    public bool? Exposed { get; init; }
}

internal sealed record BulkUsersResponse(
    [property: Description("The request's action, an extension's kind, or shorten for one that takes time back.")] string Action,
    [property: Description("Number of selected users.")] int Matched,
    [property: Description("Number of those on whom the change has an effect.")] int Changed,
    [property: Description("The first 20 users on whom it has an effect.")] IReadOnlyList<string> Names,
    [property: Description("Send it with the same request to apply the change. Null except in a dry run.")] string? Selection,
    [property: Description("Null if no user is affected.")] AccessImpact? Impact = null,
    [property: Description("For renew: what it costs users, and what it leaves open. For delete and disable: who can still connect.")]
        string? Notice = null,
    [property: Description("Where the device limit that the change sets cannot hold.")] IReadOnlyList<Message>? DeviceWarnings = null
);

internal sealed record UserUsageResponse(
    string Name,
    DateTimeOffset? LastSeenAt,
    ulong TotalBytes,
    [property: Description("The last 30 days, the oldest first.")] IReadOnlyList<DailyUsage> Days,
    [property: Description("The busiest servers, at most 8, in the user's last quota period with traffic.")] TrafficByServer ByServer
);

internal sealed record DailyUsage(
    [property: Description("The day in UTC, such as 2027-01-31.")] string Date,
    [property: Description("Upload plus download.")] ulong Bytes
);
