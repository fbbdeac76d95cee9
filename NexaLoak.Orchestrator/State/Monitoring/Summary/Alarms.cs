using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what an operator wants to be told of without asking: a pure function.</summary>
internal static class Alarms
{
    /// <summary>The causes that need the operator, each with a key that stays the same as long as it goes on.</summary>
    public static IReadOnlyList<Alarm> Of(FleetData fleet, NodeView view)
    {
        // Each server's outage has its own alert, which can be muted. Outages and bans are sent also while the fleet handles them.
        ImmutableArray<ServerSummary> servers = ServerReview.Fresh(fleet, view);
        var outages = servers
            .SelectMany(server => ServerFindings.Of(fleet, view, [server]).Take(1), (server, finding) => (server, finding))
            .Where(one => one.server.State != ServerState.New || one.finding.Level == VerdictLevel.NeedsYou)
            .ToDictionary(one => one.finding.Headline, one => one.finding);
        ImmutableArray<Verdict> findings = RootCauses.Mark([.. outages.Values, .. Findings.Beside(fleet, view, servers)]);
        Alarm[] causes =
        [
            .. findings.Where(one => one.Cause is null && IsAlerted(one))
                .DistinctBy(KeyOf)
                .Select(cause => OfFinding(fleet, KeyOf(cause), cause) with
                {
                    Absorbs = [.. findings.Where(effect => ReferenceEquals(effect.Cause, cause)).Select(KeyOf)],
                }),
        ];
        return
        [
            .. causes,
            .. fleet.Containment.Rulings.Values.Any(ruling => ruling.Kind == Protos.RulingKind.QuarantinedByFleet)
                ? [new Alarm("quarantine", "", "The fleet has quarantined a user. "
                    + "'nexaloak bans containment suspects' shows the evidence.")]
                : (Alarm[])[],
            .. SpareFindings.Advise(fleet, view).Where(advice => !fleet.Alerts.Dismissed.Contains(advice.Id))
                .Select(advice => new Alarm($"advice/{advice.Id}", "", advice.Text.Text)),
            .. SpareAddressFindings.RecentMoves(fleet, view.NowUnixMs),
        ];

        bool IsAlerted(Verdict cause) =>
            cause.Level == VerdictLevel.NeedsYou || cause.Problem.Code == "servers_banned" || outages.ContainsKey(cause.Headline);

        string KeyOf(Verdict finding) => outages.ContainsKey(finding.Headline) ? $"server/{finding.Servers[0]}"
            : finding.Kind is FindingKind.Certificate ? "certificate"
            : $"fleet/{FleetRules.ToText(finding.Headline, FleetLimits.TextLength / 2)}";
    }

    // The remedies of these kinds refer to an error in the action.
    private static Alarm OfFinding(FleetData fleet, string key, Verdict finding) => new(
        key,
        finding is { Servers: [var server], Kind: not (FindingKind.DnsUnreachable or FindingKind.DnsProvider) } ? server : "",
        Message.Join(" ",
            Words.Sentence(finding.Headline),
            finding.Kind is FindingKind.Node or FindingKind.Host or FindingKind.Egress or FindingKind.Checks
                ? finding.Doing : "",
            finding.You).Text)
    {
        Topic = TopicOf(finding.Problem),
        Subjects = [.. finding.Headline.Split(' ', ',', ':').Where(fleet.Nodes.ContainsKey)],
    };

    private static string? TopicOf(Message problem) => problem.Code switch
    {
        "overdue" => TopicOf(problem.Args!["problem"]),
        "ban_suspected" or "network_blocked" or "path_observed" or "blocked_for_some" => "servers_banned",
        var code => code,
    };
}
