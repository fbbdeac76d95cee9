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
        return traffic.Users.GetValueOrDefault(user.Number)?.In(period) is { } usage ? (usage.Up, usage.Down + before) : (0, before);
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

    /// <summary>Judges all users again; returns the same instance if that changes nothing for any of them.</summary>
    public static FleetData Review(FleetData fleet, long nowUnixMs)
    {
        List<KeyValuePair<string, FleetUser>> changed = [];
        foreach (FleetUser user in fleet.Users.Users.Values.Where(user => user.QuotaBytes > 0))
        {
            FleetUser judged = Judge(user, fleet.Traffic, nowUnixMs);
            if (!ReferenceEquals(judged, user) && (user.IsUsedUp(nowUnixMs) || judged.IsUsedUp(nowUnixMs)))
            {
                changed.Add(KeyValuePair.Create(user.Name, judged));
            }
        }

        return changed.Count == 0 ? fleet : fleet with { Users = fleet.Users with { Users = fleet.Users.Users.SetItems(changed) } };
    }

    /// <summary>Moves the present usage into the new period when a user's reset interval changes, which would otherwise reset it.</summary>
    /// <param name="fleet">The state, whose traffic may differ in the result.</param>
    /// <param name="before">The user before the change; <c>null</c> for a new one.</param>
    /// <param name="user">The user after it.</param>
    /// <param name="nowUnixMs">The time of the change.</param>
    public static (FleetData Fleet, FleetUser User) CarryOver(FleetData fleet, FleetUser? before, FleetUser user, long nowUnixMs)
    {
        if (before is null || before.CountedFromUnixMs != user.CountedFromUnixMs || !FleetTraffic.IsGuarded(fleet))
        {
            return (fleet, user);
        }

        (long from, long to) = (PeriodAt(before, nowUnixMs), PeriodAt(user, nowUnixMs));
        if (from == to)
        {
            return (fleet, user);
        }

        (ulong up, ulong down) = Used(before, fleet.Traffic, nowUnixMs);
        UserTraffic counted = fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);
        Usage usage = (counted.In(from) ?? Usage.None) with { PeriodUnixMs = to, Up = up, Down = down };
        FleetTraffic traffic = fleet.Traffic with
        {
            Users = fleet.Traffic.Users.SetItem(user.Number, counted with { Latest = usage, Other = null }),
        };
        return (fleet with { Traffic = traffic }, user with { UsedBytes = 0 });
    }
}
