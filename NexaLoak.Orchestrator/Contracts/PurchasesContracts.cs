using System.ComponentModel;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>What an account has left, and until when.</summary>
internal sealed record BalanceResponse(
    [property: Description("The quota plus extraBytes. Null for unlimited.")] ulong? LimitBytes,
    [property: Description("Upload plus download in the current period.")] ulong UsedBytes,
    [property: Description("Null for unlimited.")] ulong? LeftBytes,
    [property: Description("Top-ups, and what was left at a renewal.")] ulong ExtraBytes,
    [property: Description("When the quota is refilled and extraBytes ends. Null if never, after the expiry, or if the first use decides.")]
        DateTimeOffset? ResetsAt,
    [property: Description("Null for never, and while the account is on hold.")] DateTimeOffset? ExpiresAt,
    [property: Description("Rounded up, and 0 after the expiry. On hold, the prepaid days. Null for no expiry.")] int? DaysLeft
)
{
    /// <summary>For a client of a node that sends no balance yet.</summary>
    public static BalanceResponse FromEarlierVersion(UserResponse user)
    {
        (ulong? limit, ulong used) = (user.QuotaBytes + user.TopUpBytes, user.UploadBytes + user.DownloadBytes);
        double? seconds = user.HoldSeconds ?? (user.ExpiresAt - DateTimeOffset.UtcNow)?.TotalSeconds;
        int? days = seconds is { } left ? (int)Math.Ceiling(Math.Max(left, 0) / TimeSpan.SecondsPerDay) : null;
        return new(limit, used, used > limit ? 0 : limit - used, user.TopUpBytes, user.ResetsAt, user.ExpiresAt, days);
    }
}

/// <summary>A sale, or a later change of an account's time, data or reset schedule.</summary>
internal sealed record PurchaseResponse(
    long Id,
    [property: OneOf("sale", ExtendUserRequest.Renewal, ExtendUserRequest.TopUp, "extension", "reset", "edit")] string Kind,
    DateTimeOffset At,
    [property: Description("Who made it, as in the audit log.")] string By,
    [property: Description("The plan of a sale or a renewal.")] string? Plan,
    [property: Description("The time that it added. Negative if it took some.")] double? Days,
    [property: Description("The quota of a sale or a renewal. Otherwise the change of the limit.")] long? Bytes,
    [property: Description("True only for the latest, unless that is the sale.")] bool CanUndo
);

internal sealed record UndoPurchaseRequest(
    string Name,
    [property: Description("The purchase's id. The request is refused unless that is the latest, so a repeat cannot undo another.")]
        long? Purchase = null
);
