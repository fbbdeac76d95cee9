using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what an operator wants to be told of without asking: a pure function.</summary>
internal static class Alarms
{
    private const string BanTopic = "servers_banned";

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
            .. from cause in findings
            where cause.Cause is null
            let all = findings.Where(effect => ReferenceEquals(effect.Cause, cause)).Prepend(cause).ToArray()
            where cause.Level == VerdictLevel.NeedsYou
                || all.Any(one => outages.ContainsKey(one.Headline) || (one.Cause is not null && fleet.Alerts.Open.ContainsKey(KeyOf(one))))
            select OfFinding(fleet, KeyOf(cause), cause) with { Absorbs = [.. all.Skip(1).Select(KeyOf)] },
        ];
        Alarm[] alarms =
        [
            .. causes,
            .. servers.Select(server => OfServer(fleet, server, causes)).OfType<Alarm>(),
            .. fleet.Containment.Rulings.Values.Any(ruling => ruling.Kind == Protos.RulingKind.QuarantinedByFleet)
                ? [new Alarm("quarantine", "", "The fleet has quarantined a user. "
                    + "'nexaloak bans containment suspects' shows the evidence.")]
                : (Alarm[])[],
            .. SpareFindings.NotDismissed(fleet, view).Select(shortage => OfFinding(fleet, KeyOf(shortage), shortage)),
            .. SpareAddressFindings.RecentMoves(fleet, view.NowUnixMs),
        ];
        return [.. alarms.DistinctBy(alarm => alarm.Key)];

        // The state stores these keys, and the API shows them.
        string KeyOf(Verdict finding) =>
            outages.ContainsKey(finding.Headline) || finding.Problem.Code is "port_in_use" or "vpn_exited" or "vpn_stays_down"
                ? $"server/{finding.Servers[0]}"
            : finding.Problem.Code is "disk_full" ? $"disk/{finding.Servers[0]}"
            : finding.Kind is FindingKind.Certificate ? "certificate"
            : $"fleet/{FleetRules.ToText(finding.Headline, FleetLimits.TextLength / 2)}";
    }

    // An outage without a finding of its own, as during an upgrade, is not over.
    private static Alarm? OfServer(FleetData fleet, ServerSummary server, Alarm[] causes) => server.State switch
    {
        ServerState.Banned when fleet.Bans.Bans.GetValueOrDefault(server.Name) is { } ban => new Alarm(
            $"server/{server.Name}",
            server.Name,
            Array.Find(causes, cause => cause.Topic == BanTopic && cause.Server == server.Name)?.Text
                ?? $"{server.Name} is banned: {ban.Describe()}. The cause is {Bans.Remedy.For(ban.Cause).Cause}.")
        {
            Topic = BanTopic,
            Subjects = [server.Name],
        },
        ServerState.Crashed or ServerState.Down or ServerState.Silent
            when fleet.Alerts.Open.GetValueOrDefault($"server/{server.Name}") is { } open =>
            new Alarm($"server/{server.Name}", server.Name, open.Text),
        _ => null,
    };

    // The remedies of these kinds refer to an error in the action.
    private static Alarm OfFinding(FleetData fleet, string key, Verdict finding) => new(
        key,
        finding is { Servers: [var server], Kind: not (FindingKind.DnsUnreachable or FindingKind.DnsProvider or FindingKind.Cloud) }
            ? server : "",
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
        "ban_suspected" or "network_blocked" or "path_observed" or "blocked_for_some" => BanTopic,
        var code => code,
    };
}
