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

    /// <summary>Whether the user has a plan or a term that a renewal can repeat.</summary>
    public static bool CanRepeat(FleetData fleet, FleetUser user) => user.TermMs > 0 || fleet.FindPlan(user.Plan) is not null;

    /// <summary>How the history names a change.</summary>
    public static PurchaseKind KindOf(ChangeUsers change) =>
        change switch
        {
            { Purchase: Purchase.Renewal } => PurchaseKind.Renewal,
            { Purchase: Purchase.TopUp or Purchase.Refund } => PurchaseKind.TopUp,
            { HasLimitBytes: true } => PurchaseKind.Limit,
            { AddMs: not 0 } or { AddBytes: > 0 } => PurchaseKind.Extension,
            _ => PurchaseKind.Edit,
        };

    /// <summary>The user after a change, which may be a purchase.</summary>
    public static FleetUser Apply(FleetData fleet, FleetUser user, ChangeUsers change, long nowUnixMs)
    {
        bool hasPlans = PlanCommands.AreEnabled(fleet);
        if (change.Purchase is not (Purchase.Renewal or Purchase.TopUp or Purchase.Refund) || !AreEnabled(fleet))
        {
            FleetUser edited = UserChanges.Apply(user, change, nowUnixMs);
            edited = hasPlans && change.HasPlan ? edited with { Plan = fleet.FindPlan(change.Plan)?.Name ?? "" } : edited;
            return hasPlans && change.HasLimitBytes ? WithLimit(edited, change.LimitBytes, nowUnixMs) : edited;
        }

        if (hasPlans && change is { Purchase: Purchase.Renewal } and ({ HasPlan: true } or { Repeats: true }))
        {
            return fleet.FindPlan(change.HasPlan ? change.Plan : user.Plan) is { } plan
                    ? StartPeriod(user, plan.ApplyTo(user, nowUnixMs), fleet.Traffic, nowUnixMs)
                : user.TermMs > 0 ? Apply(fleet, user, new ChangeUsers { Purchase = Purchase.Renewal, AddMs = user.TermMs }, nowUnixMs)
                : user;
        }

        if (LacksTime(user, change, nowUnixMs))
        {
            return user;
        }

        ulong topUp = user.ExtraBytesAt(nowUnixMs);
        FleetUser paid = change.Purchase switch
        {
            Purchase.Renewal => StartPeriod(user, WithTerm(fleet, user, change), fleet.Traffic, nowUnixMs),
            Purchase.TopUp => WithTopUp(user, Sum(topUp, change.AddBytes), nowUnixMs),
            _ => WithTopUp(user, topUp - Math.Min(topUp, change.AddBytes), nowUnixMs),
        };
        return UserChanges.Apply(paid, new ChangeUsers { AddMs = change.AddMs }, nowUnixMs);
    }

    /// <summary>
    /// Some shop bots renew by setting the limit, and then resetting the usage. A reset ends the extra data, so this one makes the limit
    /// that its author has just set the quota.
    /// </summary>
    public static PatchUser KeepLimit(FleetData fleet, PatchUser patch, CommandOrigin origin) =>
        patch is { ResetsUsage: true, HasQuotaBytes: false }
        && fleet.Users.Users.GetValueOrDefault(patch.Name) is { History.Latest: { Kind: PurchaseKind.Limit } latest } user
        && latest.Author == FleetRules.ToText(origin.Author, UserCommands.NameLength)
            ? new PatchUser(patch) { QuotaBytes = Balance.Of(user, fleet.Traffic, origin.TimeUnixMs).LimitBytes }
            : patch;

    /// <summary>The user with this limit for the present period. A raise goes to the quota, and a cut takes extra data first.</summary>
    public static FleetUser WithLimit(FleetUser user, ulong limit, long nowUnixMs)
    {
        ulong extra = Math.Min(user.ExtraBytesAt(nowUnixMs), limit - Math.Min(limit, user.QuotaBytes));
        return WithTopUp(user with { QuotaBytes = limit - extra }, extra, nowUnixMs);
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

        return WithTopUp(started, user.ExtraBytesAt(nowUnixMs), nowUnixMs);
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

    // A renewal on other terms than the plan's leaves the plan, so that the next one repeats what was bought last.
    private static FleetUser WithTerm(FleetData fleet, FleetUser user, ChangeUsers renewal)
    {
        ulong quota = user.QuotaBytes > 0 && renewal.AddBytes > 0 ? Sum(renewal.AddBytes, 0) : user.QuotaBytes;
        Plan? plan = fleet.FindPlan(user.Plan);
        bool keepsPlan =
            (renewal.AddMs <= 0 || renewal.AddMs == (plan?.TermMs ?? user.TermMs))
            && (quota == user.QuotaBytes || quota == plan?.QuotaBytes);
        return user with
        {
            QuotaBytes = quota,
            Plan = keepsPlan ? user.Plan : "",
            TermMs = renewal.AddMs > 0 && PlanCommands.AreEnabled(fleet) ? renewal.AddMs : user.TermMs,
        };
    }

    // An early renewal joins the rest of the present period to the next one: its data is carried over, and its reset has happened now.
    // Another schedule starts now.
    private static FleetUser StartPeriod(FleetUser user, FleetUser bought, FleetTraffic traffic, long nowUnixMs)
    {
        bool isEarly = !user.IsExpired(nowUnixMs) && user.QuotaBytes > 0;
        bool keepsSchedule = isEarly && (user.ResetDays, user.ResetDayOfMonth) == (bought.ResetDays, bought.ResetDayOfMonth);
        FleetUser renewed = bought with
        {
            CountedFromUnixMs = nowUnixMs,
            UsedBytes = 0,
            FirstResetUnixMs = keepsSchedule && Quota.NextReset(user, nowUnixMs) is > 0 and var next ? Quota.NextReset(user, next) : 0,
        };
        return WithTopUp(renewed, isEarly ? Balance.Of(user, traffic, nowUnixMs).LeftBytes ?? 0 : 0, nowUnixMs);
    }
}
