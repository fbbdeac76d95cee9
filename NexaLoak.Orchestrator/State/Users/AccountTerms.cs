namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The fields of a <see cref="FleetUser"/> that decide its time, data and reset schedule.</summary>
internal readonly record struct AccountTerms(
    long ExpiresUnixMs,
    long HoldMs,
    ulong QuotaBytes,
    ulong ExtraBytes,
    long CountedFromUnixMs,
    long FirstResetUnixMs,
    uint ResetDays,
    uint ResetDayOfMonth
)
{
    /// <summary>A user's terms at a moment.</summary>
    public static AccountTerms Of(FleetUser user, long unixMs) =>
        new(
            user.ExpiresUnixMs,
            user.HoldMs,
            user.QuotaBytes,
            user.ExtraBytesAt(unixMs),
            user.CountedFromUnixMs,
            user.FirstResetUnixMs,
            user.ResetDays,
            user.ResetDayOfMonth
        );

    /// <summary>The user with the terms that were taken at that moment.</summary>
    public FleetUser ApplyTo(FleetUser user, long unixMs) =>
        Purchases.WithTopUp(
            user with
            {
                ExpiresUnixMs = ExpiresUnixMs,
                HoldMs = HoldMs,
                QuotaBytes = QuotaBytes,
                CountedFromUnixMs = CountedFromUnixMs,
                FirstResetUnixMs = FirstResetUnixMs,
                ResetDays = ResetDays,
                ResetDayOfMonth = ResetDayOfMonth,
            },
            ExtraBytes,
            unixMs
        );
}
