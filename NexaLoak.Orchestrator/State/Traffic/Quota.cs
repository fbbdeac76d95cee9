using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Judges how much of a limit a user has used up: pure functions.</summary>
internal static class Quota
{
    /// <summary>When the period began that a moment lies in.</summary>
    public static long PeriodAt(FleetUser user, long unixMs)
    {
        long length = user.ResetDays * TimeSpan.MillisecondsPerDay;
        return length == 0 || unixMs < user.CountedFromUnixMs ? user.CountedFromUnixMs : unixMs - ((unixMs - user.CountedFromUnixMs) % length);
    }

    /// <summary>What the user has sent and received in the present period. What another panel has counted is received.</summary>
    public static (ulong Up, ulong Down) Used(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        long period = PeriodAt(user, nowUnixMs);
        ulong before = period == user.CountedFromUnixMs ? user.UsedBytes : 0;
        UserTraffic counted = traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);
        return counted.PeriodUnixMs == period ? (counted.Up, counted.Down + before) : (0, before);
    }

    /// <summary>Keeps a user out whose limit is used up, until the next period.</summary>
    public static FleetUser Judge(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        (ulong up, ulong down) = Used(user, traffic, nowUnixMs);
        long until = user.QuotaBytes == 0 || up + down < user.QuotaBytes ? 0
            : user.ResetDays == 0 ? long.MaxValue
            : PeriodAt(user, nowUnixMs) + (user.ResetDays * TimeSpan.MillisecondsPerDay);
        return until == user.UsedUpUntilUnixMs ? user : user with { UsedUpUntilUnixMs = until };
    }
}
