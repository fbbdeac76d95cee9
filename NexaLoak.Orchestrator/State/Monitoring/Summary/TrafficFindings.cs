using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds a collapse of the usual traffic, and the servers that have reported more than they can have carried.</summary>
internal static class TrafficFindings
{
    private const long ShownMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The findings. That about a server is shown for an hour after its last such report.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        TrafficCollapse.Find(fleet, nowUnixMs) is { } collapse
            ? Rejections(fleet, nowUnixMs).Prepend(Describe(collapse, nowUnixMs))
            : Rejections(fleet, nowUnixMs);

    // The headline is the alert's key, so it has no figures.
    private static Verdict Describe(TrafficCollapse collapse, long nowUnixMs) =>
        new(
            VerdictLevel.NeedsYou,
            "The fleet's usual traffic has collapsed",
            0,
            $"Users with traffic since {Words.Moment(collapse.FromUnixMs, nowUnixMs)}: {collapse.Online}, "
                + $"instead of the usual {collapse.Usual} or more.",
            "Check the last change with 'nexaloak audit', and undo a bad config with 'nexaloak vpn rollback'. "
                + "Otherwise test a link from the users' network: the domain or the servers may be blocked.",
            FindingCodes.TrafficCollapsed
        );

    private static IEnumerable<Verdict> Rejections(FleetData fleet, long nowUnixMs) =>
        from server in fleet.Traffic.Servers
        where server.Value.RejectedUnixMs != 0 && Math.Abs(nowUnixMs - server.Value.RejectedUnixMs) < ShownMs
        select new Verdict(
            VerdictLevel.NeedsYou,
            $"{server.Key} reported more traffic than {TrafficBudget.GigabitsPerSecond} Gbit/s can carry",
            server.Value.RejectedUnixMs,
            "That report was not counted.",
            $"If {server.Key} may be compromised, run 'nexaloak remove {server.Key} --seized', which also undoes its earlier reports."
        );
}
