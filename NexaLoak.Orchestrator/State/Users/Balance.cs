using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What an account has left at one moment, and until when. Enforcement and every interface read it here.</summary>
internal readonly struct Balance
{
    private readonly FleetUser _user;
    private readonly long _nowUnixMs;

    private Balance(FleetUser user, long nowUnixMs, ulong up, ulong down) =>
        (_user, _nowUnixMs, UploadBytes, DownloadBytes) = (user, nowUnixMs, up, down);

    /// <summary>What the user has sent in the present period.</summary>
    public ulong UploadBytes { get; }

    /// <summary>What the user has received in it, with the usage that an import has brought.</summary>
    public ulong DownloadBytes { get; }

    /// <summary>Both together.</summary>
    public ulong UsedBytes => UploadBytes + DownloadBytes;

    /// <summary>The data beyond the quota in the present period: top-ups, and what was left at a renewal.</summary>
    public ulong ExtraBytes => _user.ExtraBytesAt(_nowUnixMs);

    /// <summary>How much the user may use in the present period; 0 for no limit.</summary>
    public ulong LimitBytes => ExtraBytes > 0 && _user.QuotaBytes > 0 ? Purchases.Sum(_user.QuotaBytes, ExtraBytes) : _user.QuotaBytes;

    /// <summary>What is left of that; <c>null</c> for no limit.</summary>
    public ulong? LeftBytes => LimitBytes is > 0 and var limit ? limit - Math.Min(limit, UsedBytes) : null;

    /// <summary>When the quota is refilled and the extra data ends; 0 for never, after the expiry, or before a first use.</summary>
    public long ResetsUnixMs =>
        Quota.NextReset(_user, _nowUnixMs) is var reset
        && FleetRules.IsTime(reset)
        && !_user.IsExpired(reset)
        && _user is not { HoldMs: > 0, ResetDays: > 0 }
            ? reset
            : 0;

    /// <summary>When the account expires; 0 for never, and while it is on hold.</summary>
    public long ExpiresUnixMs => _user.ExpiresUnixMs;

    /// <summary>The days that are left or prepaid, rounded up; <c>null</c> for an account that never expires.</summary>
    public int? DaysLeft =>
        _user.TimeLeftMs(_nowUnixMs) is { } ms ? (int)((ms + TimeSpan.MillisecondsPerDay - 1) / TimeSpan.MillisecondsPerDay) : null;

    /// <summary>A user's balance.</summary>
    public static Balance Of(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        long period = Quota.PeriodAt(user, nowUnixMs);
        Usage usage = traffic.Users.GetValueOrDefault(user.Number)?.In(period) ?? Usage.None;
        return new Balance(user, nowUnixMs, usage.Up, usage.Down + (period == user.CountedFromUnixMs ? user.UsedBytes : 0));
    }

    /// <summary>The balance as the API shows it.</summary>
    public BalanceResponse ToResponse() =>
        new(
            LimitBytes == 0 ? null : LimitBytes,
            UsedBytes,
            LeftBytes,
            ExtraBytes,
            Timestamp.OrNull(ResetsUnixMs),
            Timestamp.OrNull(ExpiresUnixMs),
            DaysLeft
        );
}
