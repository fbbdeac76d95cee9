using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Renewals and top-ups: what a payment does to an account's data. Pure functions.</summary>
internal static class Purchases
{
    /// <summary>Whether all servers know them.</summary>
    public static bool AreEnabled(FleetData fleet) => FleetVersion.IsActive(fleet, 6);

    /// <summary>Whether a purchase has no time for an expired account, whose data would lapse unused.</summary>
    public static bool LacksTime(FleetUser user, ChangeUsers change, long nowUnixMs) =>
        change is { Purchase: Purchase.Renewal or Purchase.TopUp, AddMs: <= 0 } && user.IsExpired(nowUnixMs);

    /// <summary>The user after a change, which may be a purchase.</summary>
    public static FleetUser Apply(FleetData fleet, FleetUser user, ChangeUsers change, long nowUnixMs)
    {
        if (change.Purchase is not (Purchase.Renewal or Purchase.TopUp or Purchase.Refund) || !AreEnabled(fleet))
        {
            return UserChanges.Apply(user, change, nowUnixMs);
        }

        if (LacksTime(user, change, nowUnixMs))
        {
            return user;
        }

        ulong topUp = Quota.TopUp(user, nowUnixMs);
        FleetUser paid = change.Purchase switch
        {
            Purchase.Renewal => Renew(user, change.AddBytes, fleet.Traffic, nowUnixMs),
            Purchase.TopUp => WithTopUp(user, Sum(topUp, change.AddBytes), nowUnixMs),
            _ => WithTopUp(user, topUp - Math.Min(topUp, change.AddBytes), nowUnixMs),
        };
        return UserChanges.Apply(paid, new ChangeUsers { AddMs = change.AddMs }, nowUnixMs);
    }

    /// <summary>The user whose hold ends now. The present quota period lasts for a whole interval from this moment.</summary>
    public static FleetUser StartPrepaidPeriod(FleetUser user, long nowUnixMs)
    {
        FleetUser started = user.Activated(nowUnixMs);
        if (user.ResetDays > 0)
        {
            (long period, long interval) = (Quota.PeriodAt(user, nowUnixMs), user.ResetDays * TimeSpan.MillisecondsPerDay);

            // An early renewal has made the period longer than one interval.
            long intervals = (Quota.NextReset(user, nowUnixMs) - nowUnixMs + interval - 1) / interval;
            started = started with
            {
                CountedFromUnixMs = period,
                UsedBytes = period == user.CountedFromUnixMs ? user.UsedBytes : 0,
                FirstResetUnixMs = nowUnixMs + (intervals * interval),
            };
        }

        return WithTopUp(started, Quota.TopUp(user, nowUnixMs), nowUnixMs);
    }

    /// <summary>The user with a top-up of this size for the present period, which a hold prolongs. An unlimited user has none.</summary>
    public static FleetUser WithTopUp(FleetUser user, ulong bytes, long nowUnixMs)
    {
        bytes = user.QuotaBytes == 0 ? 0 : bytes;
        long until = bytes == 0 || user.HoldMs > 0 ? 0 : Quota.NextReset(user, nowUnixMs);
        return bytes == user.TopUpBytes && until == user.TopUpUntilUnixMs
            ? user
            : user with
            {
                TopUpBytes = bytes,
                TopUpUntilUnixMs = until,
            };
    }

    /// <summary>The sum of two sizes, up to the largest that other programs can read.</summary>
    public static ulong Sum(ulong one, ulong other) => (ulong)UInt128.Min((UInt128)one + other, long.MaxValue);

    // An early renewal joins the rest of the present period to the next one: its data is carried over, and its reset has happened now.
    private static FleetUser Renew(FleetUser user, ulong planBytes, FleetTraffic traffic, long nowUnixMs)
    {
        bool isEarly = !user.IsExpired(nowUnixMs) && user.QuotaBytes > 0;
        (ulong up, ulong down) = Quota.Used(user, traffic, nowUnixMs);
        ulong limit = Quota.Limit(user, nowUnixMs);
        FleetUser renewed = user with
        {
            QuotaBytes = user.QuotaBytes > 0 && planBytes > 0 ? Sum(planBytes, 0) : user.QuotaBytes,
            CountedFromUnixMs = nowUnixMs,
            UsedBytes = 0,
            FirstResetUnixMs = isEarly && Quota.NextReset(user, nowUnixMs) is > 0 and var next ? Quota.NextReset(user, next) : 0,
        };
        return WithTopUp(renewed, isEarly ? limit - Math.Min(limit, up + down) : 0, nowUnixMs);
    }
}
