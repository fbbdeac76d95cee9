using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>How many users had traffic, over time. Unlike bytes, these counts cannot be dominated by one heavy user.</summary>
/// <param name="Hours">By hour, the sum over its slots of the users with traffic in that slot.</param>
/// <param name="Days">By day, the users with traffic on that day.</param>
internal sealed record UserActivity(History Hours, History Days)
{
    /// <summary>The length of a slot. It is stored in the counts, so it must never change.</summary>
    public const long SlotMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>Before the first report.</summary>
    public static UserActivity None { get; } = new(History.None, History.None);

    /// <summary>Counts the users who have traffic now, given the time at which each was seen before.</summary>
    public UserActivity Add(IReadOnlyList<long> lastSeenUnixMs, long nowUnixMs)
    {
        (long hour, long day) = (nowUnixMs / TimeSpan.MillisecondsPerHour, nowUnixMs / TimeSpan.MillisecondsPerDay);
        return new UserActivity(
            Hours.Record(hour, FirstIn(SlotMs), hour, ServerTraffic.Hours),
            Days.Record(day, FirstIn(TimeSpan.MillisecondsPerDay), day, UserTraffic.MostDays)
        );

        ulong FirstIn(long periodMs) => (ulong)lastSeenUnixMs.Count(seen => seen / periodMs != nowUnixMs / periodMs);
    }

    /// <summary>The activity in a snapshot.</summary>
    public static UserActivity From(TrafficRecord record) => new(History.From(record.ActiveHours), History.From(record.ActiveDays));
}
