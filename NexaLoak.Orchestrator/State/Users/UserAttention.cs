using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Counts the users who have lapsed, or soon will: pure functions.</summary>
internal static class UserAttention
{
    /// <summary>How near an expiry is that needs attention.</summary>
    public const int ExpiringDays = 3;

    private const double LowShare = 0.8;

    /// <summary>The counts.</summary>
    public static UserAttentionResponse Of(FleetData fleet, long nowUnixMs)
    {
        (int expired, int usedUp, int expiring, int low) = (0, 0, 0, 0);
        long soon = nowUnixMs + (ExpiringDays * TimeSpan.MillisecondsPerDay);
        foreach (FleetUser user in fleet.Users.ByNumber.Values)
        {
            string state = UserStates.Of(user, nowUnixMs);
            expired += state == "expired" ? 1 : 0;
            usedUp += state == "quota_exceeded" ? 1 : 0;
            expiring += state == "active" && user.IsExpired(soon) ? 1 : 0;
            low += IsLowOnData(user, fleet.Traffic, nowUnixMs) ? 1 : 0;
        }

        return new UserAttentionResponse(expired, usedUp, expiring, low);
    }

    /// <summary>Whether the user can connect, and has used most of the period's data.</summary>
    public static bool IsLowOnData(FleetUser user, FleetTraffic traffic, long nowUnixMs) =>
        user.QuotaBytes > 0
        && user.IsServed(nowUnixMs)
        && Balance.Of(user, traffic, nowUnixMs) is var balance
        && balance.UsedBytes >= LowShare * balance.LimitBytes;

    /// <summary>One line for each group that has users, with its filter; empty if there is none.</summary>
    /// <param name="counts">The counts.</param>
    /// <param name="filters">How the reader lists each of the four groups.</param>
    public static string[] Describe(UserAttentionResponse counts, params string[] filters)
    {
        (string Title, int Count)[] groups =
        [
            ("Expired", counts.Expired),
            ("Over quota", counts.QuotaExceeded),
            ($"Expiring within {ExpiringDays} days", counts.Expiring),
            ("Low on data", counts.LowOnData),
        ];
        return
        [
            .. groups.Zip(filters).Where(row => row.First.Count > 0).Select(row => $"{row.First.Title}: {row.First.Count} ({row.Second})"),
        ];
    }
}
