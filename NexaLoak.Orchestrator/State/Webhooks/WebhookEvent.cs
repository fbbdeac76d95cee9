namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>A queued event. It holds no credentials. Its value is the used percentage or the days left, for reminders.</summary>
internal sealed record WebhookEvent(string Action, ulong User, string UserName, string Author, long TimeUnixMs, uint Value = 0)
{
    public const string Created = "user_created";
    public const string Updated = "user_updated";
    public const string Deleted = "user_deleted";
    public const string Enabled = "user_enabled";
    public const string Disabled = "user_disabled";
    public const string Limited = "user_limited";
    public const string Expired = "user_expired";
    public const string UsageReset = "data_usage_reset";
    public const string Revoked = "subscription_revoked";
    public const string UsagePercent = "reached_usage_percent";
    public const string DaysLeft = "reached_days_left";

    public static IReadOnlyList<string> Actions { get; } =
    [Created, Updated, Deleted, Enabled, Disabled, Limited, Expired, UsageReset, Revoked, UsagePercent, DaysLeft];

    /// <summary>Identifies the event in every attempt to deliver it.</summary>
    public ulong Id { get; init; }

    /// <summary>Failed attempts to deliver it.</summary>
    public uint Failures { get; init; }

    public long FailedUnixMs { get; init; }
}
