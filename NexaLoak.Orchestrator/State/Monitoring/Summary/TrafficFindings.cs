using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds a collapse of the usual traffic, and the servers that have reported more than they can have carried.</summary>
internal static class TrafficFindings
{
    private const long ShownMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The findings. That about a server is shown for an hour after its last such report.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        TrafficCollapse.Find(fleet, nowUnixMs) is { } collapse
            ? Rejections(fleet, nowUnixMs).Prepend(Describe(collapse, nowUnixMs).As(FindingKind.Reach, fleet.Nodes.Keys))
            : Rejections(fleet, nowUnixMs);

    // The headline is the alert's key, so it has no figures.
    private static Verdict Describe(TrafficCollapse collapse, long nowUnixMs) =>
        new(
            VerdictLevel.NeedsYou,
            Message.Of("traffic_collapsed", $"The fleet's usual traffic has collapsed"),
            0,
            Message.Of(
                "few_users_online",
                $"Users with traffic since {Words.Moment(collapse.FromUnixMs, nowUnixMs):time}: {collapse.Online:count}, "
                    + $"instead of the usual {collapse.Usual:usual} or more."
            ),
            Message.Of(
                "check_last_change",
                $"Check the last change with {Advised.ShowAuditLog():show}, and undo a bad config with {Advised.RevertConfig():revert}. "
                    + $"Otherwise test a link from the users' network: the domain or the servers may be blocked."
            ),
            FindingCodes.TrafficCollapsed
        );

    private static IEnumerable<Verdict> Rejections(FleetData fleet, long nowUnixMs) =>
        from server in fleet.Traffic.Servers
        where server.Value.RejectedUnixMs != 0 && Math.Abs(nowUnixMs - server.Value.RejectedUnixMs) < ShownMs
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of(
                "implausible_traffic",
                $"{server.Key:server} reported more traffic than {TrafficBudget.GigabitsPerSecond:speed} Gbit/s can carry"
            ),
            server.Value.RejectedUnixMs,
            Message.Of("report_ignored", $"That report was not counted."),
            fleet.Membership.Voters.Count == 1 && fleet.Nodes.TryGetValue(server.Key, out FleetNode? node) && fleet.Membership.Votes(node)
                ? Message.Of(
                    "restore_if_compromised",
                    $"If {server.Key:server} may be compromised, restore the fleet on a new server with 'nexaloak up --restore', and then "
                        + $"run {Advised.RemoveSeized(server.Key):remove}."
                )
                : Message.Of(
                    "remove_if_compromised",
                    $"If {server.Key:server} may be compromised, run {Advised.RemoveSeized(server.Key):remove}, which also undoes its "
                        + $"earlier reports."
                )
        );
}
