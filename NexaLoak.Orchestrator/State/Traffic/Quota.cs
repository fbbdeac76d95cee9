using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Judges how much of a limit a user has used up: pure functions.</summary>
internal static class Quota
{
    /// <summary>When the period began that a moment lies in.</summary>
    public static long PeriodAt(FleetUser user, long unixMs)
    {
        long anchor = Math.Max(user.CountedFromUnixMs, user.FirstResetUnixMs);
        long length = user.ResetDays * TimeSpan.MillisecondsPerDay;
        return unixMs < anchor ? user.CountedFromUnixMs
            : user.ResetDayOfMonth > 0 ? Math.Max(anchor, MonthlyPeriod(user.ResetDayOfMonth, unixMs).Start)
            : length == 0 ? user.CountedFromUnixMs
            : unixMs - ((unixMs - anchor) % length);
    }

    /// <summary>When the present period ends; 0 for never.</summary>
    public static long NextReset(FleetUser user, long nowUnixMs) =>
        user is { ResetDayOfMonth: 0, ResetDays: 0 } ? 0
        : user.FirstResetUnixMs > Math.Max(nowUnixMs, 0) ? user.FirstResetUnixMs
        : user.ResetDayOfMonth > 0 ? MonthlyPeriod(user.ResetDayOfMonth, Math.Max(nowUnixMs, user.CountedFromUnixMs)).End
        : PeriodAt(user, nowUnixMs) + (user.ResetDays * TimeSpan.MillisecondsPerDay);

    /// <summary>Keeps a user out whose limit is used up, until the next period.</summary>
    public static FleetUser Judge(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        long until = Balance.Of(user, traffic, nowUnixMs).LeftBytes != 0 ? 0
            : NextReset(user, nowUnixMs) is > 0 and var reset ? reset
            : long.MaxValue;
        return until == user.UsedUpUntilUnixMs ? user : user with { UsedUpUntilUnixMs = until };
    }

    /// <summary>
    /// Whether a server should report traffic at once: it is a quarter or more of what a user has left. Up to four servers then hold back
    /// less than the rest of a quota together. Traffic is also urgent just before a scheduled reset, so that it counts in its own period.
    /// </summary>
    public static bool IsUrgent(FleetData fleet, TrafficPart uncounted, long nowUnixMs)
    {
        const int Servers = 4;
        const long ResetLeadMs = 10_000;
        ulong number = 0;
        foreach ((ulong step, ulong moreUp, ulong moreDown) in uncounted.Users.Zip(uncounted.UsersUp, uncounted.UsersDown))
        {
            if (fleet.Users.ByNumber.GetValueOrDefault(number += step) is { QuotaBytes: > 0 } user)
            {
                if (NextReset(user, nowUnixMs) - nowUnixMs is > 0 and <= ResetLeadMs
                    || Servers * (moreUp + moreDown) >= Balance.Of(user, fleet.Traffic, nowUnixMs).LeftBytes)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Judges all users again; returns the same instance if that changes nothing for any of them.</summary>
    public static FleetData Review(FleetData fleet, long nowUnixMs)
    {
        List<FleetUser> changed = [];
        foreach (FleetUser user in fleet.Users.ByNumber.Values.Where(user => user.QuotaBytes > 0))
        {
            FleetUser judged = Judge(user, fleet.Traffic, nowUnixMs);
            if (!ReferenceEquals(judged, user) && (user.IsUsedUp(nowUnixMs) || judged.IsUsedUp(nowUnixMs)))
            {
                changed.Add(judged);
            }
        }

        return changed.Count == 0 ? fleet : fleet with { Users = fleet.Users.Set(changed) };
    }

    /// <summary>Moves the present usage into the new period when a user's reset interval changes, which would otherwise reset it.</summary>
    /// <param name="counted">The user's traffic; <c>null</c> for none.</param>
    /// <param name="before">The user before the change.</param>
    /// <param name="user">The user after it.</param>
    /// <param name="nowUnixMs">The time of the change.</param>
    /// <returns>The new traffic, which includes <see cref="FleetUser.UsedBytes"/>; <c>null</c> if nothing has to move.</returns>
    public static UserTraffic? CarryOver(UserTraffic? counted, FleetUser before, FleetUser user, long nowUnixMs)
    {
        (long from, long to) = (PeriodAt(before, nowUnixMs), PeriodAt(user, nowUnixMs));
        if (before.CountedFromUnixMs != user.CountedFromUnixMs || from == to)
        {
            return null;
        }

        Usage usage = counted?.In(from) ?? Usage.None;
        ulong imported = from == before.CountedFromUnixMs ? before.UsedBytes : 0;
        return (counted ?? UserTraffic.None) with { Latest = usage with { PeriodUnixMs = to, Down = usage.Down + imported }, Other = null };
    }

    private static (long Start, long End) MonthlyPeriod(uint day, long unixMs)
    {
        const int Months = 12;
        DateTime time = Timestamp.Of(unixMs).UtcDateTime;
        int present = (time.Year * Months) + time.Month - 1;
        long reset = ResetIn(present);
        return reset <= unixMs ? (reset, ResetIn(present + 1)) : (ResetIn(present - 1), reset);

        long ResetIn(int index)
        {
            (int year, int month) = (index / Months, (index % Months) + 1);
            DateTimeOffset midnight = year > DateTime.MaxValue.Year
                ? DateTimeOffset.MaxValue
                : new(year, month, Math.Min((int)day, DateTime.DaysInMonth(year, month)), 0, 0, 0, TimeSpan.Zero);
            return midnight.ToUnixTimeMilliseconds();
        }
    }
}
