using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>Stores when each user last downloaded the subscription, and with which app.</summary>
internal static class UserFetches
{
    /// <summary>The most entries in one report.</summary>
    public const int MaxPerReport = 5_000;

    private const int MaxAppLength = 64;

    /// <summary>Whether a fetch replaces the stored one. A time in the future comes from a wrong clock, and counts for nothing.</summary>
    public static bool IsNewer(UserFetch fetch, FleetData fleet, long nowUnixMs)
    {
        long stored = fleet.Traffic.Users.GetValueOrDefault(fetch.User)?.FetchedUnixMs ?? 0;
        return fleet.Users.ByNumber.ContainsKey(fetch.User)
            && fetch.TimeUnixMs > (stored > nowUnixMs ? 0 : stored)
            && fetch.TimeUnixMs <= nowUnixMs;
    }

    /// <summary>Applies the command.</summary>
    public static Transition Report(FleetData fleet, ReportFetches report, CommandOrigin origin)
    {
        if (report.Fetches.Count > MaxPerReport)
        {
            return Transition.Invalid(fleet, $"A report has at most {MaxPerReport} fetches.");
        }

        PagedMap<ulong, UserTraffic>.Editor users = fleet.Traffic.Users.Edit();
        foreach (UserFetch fetch in report.Fetches.Where(fetch => IsNewer(fetch, fleet, origin.TimeUnixMs)))
        {
            UserTraffic known = fleet.Traffic.Users.GetValueOrDefault(fetch.User, UserTraffic.None);
            users.Set(fetch.User, known with { FetchedUnixMs = fetch.TimeUnixMs, App = FleetRules.ToText(fetch.App, MaxAppLength) });
        }

        return Transition.Accepted(fleet with { Traffic = fleet.Traffic with { Users = users.Commit() } });
    }
}
