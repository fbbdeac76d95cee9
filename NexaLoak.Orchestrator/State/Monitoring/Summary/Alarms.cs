using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what an operator wants to be told of without asking: a pure function.</summary>
internal static class Alarms
{
    private const uint LeastDiskMib = 256;

    /// <summary>The troubles of now, each with a key that stays the same as long as it goes on.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="view">The leader's view.</param>
    /// <param name="certificateEndsUnixMs">When the domain's certificate ends; 0 for none.</param>
    /// <param name="certificateLifetimeMs">Its lifetime; 0 if it is unknown.</param>
    public static IReadOnlyList<Alarm> Of(FleetData fleet, NodeView view, long certificateEndsUnixMs, long certificateLifetimeMs = 0)
    {
        ImmutableArray<ServerSummary> servers = ServerReview.Fresh(fleet, view);
        return
        [
            .. servers.Select(server => (server.Name, server.State, Text: Describe(fleet, view, server)))
                .Where(server => server.Text is not null)
                .Select(server => new Alarm($"server/{server.Name}", server.Name, server.Text!)
                {
                    Topic = server.State == ServerState.Banned ? "servers_banned" : null,
                    Subjects = [server.Name],
                }),
            .. fleet.Vitals.Where(server => server.Value.DiskFreeMib is > 0 and < LeastDiskMib).Select(server => Full(server.Key, server.Value)),
            .. certificateEndsUnixMs != 0
                && certificateEndsUnixMs - view.NowUnixMs < DomainHealthFindings.ExpiryWarningMs(certificateLifetimeMs)
                ? [new Alarm("certificate", "",
                    $"The domain's certificate expires {Words.Moment(certificateEndsUnixMs)}, and was not renewed. "
                        + "'nexaloak dns certificate' shows why.")]
                : (Alarm[])[],
            .. fleet.Containment.Rulings.Values.Any(ruling => ruling.Kind == Protos.RulingKind.QuarantinedByFleet)
                ? [new Alarm("quarantine", "", "The fleet has quarantined a user. "
                    + "'nexaloak bans containment suspects' shows the evidence.")]
                : (Alarm[])[],
            .. SpareFindings.Advise(fleet, view).Where(advice => !fleet.Alerts.Dismissed.Contains(advice.Id))
                .Select(advice => new Alarm($"advice/{advice.Id}", "", advice.Text.Text)),
            .. SpareAddressFindings.RecentMoves(fleet, view.NowUnixMs),
            .. Findings.Beside(fleet, view, servers).Where(finding => finding.Level == VerdictLevel.NeedsYou).DistinctBy(finding => finding.Headline)
                .Select(finding => OfFinding(fleet, finding)),
        ];
    }

    private static Alarm OfFinding(FleetData fleet, Verdict finding) => new(
        $"fleet/{FleetRules.ToText(finding.Headline, FleetLimits.TextLength / 2)}",
        "",
        $"{Words.Sentence(finding.Headline)} {finding.You}")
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

    private static Alarm Full(string server, ServerVitals vitals) =>
        new($"disk/{server}", server, $"The disk of {server} is nearly full: {vitals.DiskFreeMib} MiB are free. The node stops when it can't write.");

    private static string? Describe(FleetData fleet, NodeView view, ServerSummary server) => server.State switch
    {
        ServerState.Crashed => $"{server.Name} has crashed.",
        ServerState.Down when CheckFindings.FaultOf(fleet, server.Name) is { } fault => $"{server.Name} fails a check: {fault}.",
        ServerState.Down => $"The VPN service of {server.Name} is down. {VpnFindings.ConfigErrorOf(fleet, view, server.Name)}".TrimEnd(),
        ServerState.Silent => $"The fleet has lost contact with {server.Name}.",
        ServerState.Banned when fleet.Bans.Bans.GetValueOrDefault(server.Name) is { } ban =>
            $"{server.Name} is banned: {ban.Describe()}. The cause is {Bans.Remedy.For(ban.Cause).Cause}.",
        ServerState.New when !fleet.Machines.IsTested(server.Name)
            && ServerFindings.Tested(fleet, view, [server]) is { Level: VerdictLevel.NeedsYou } stuck => $"{stuck.Headline}. {stuck.You}",
        _ => null,
    };
}
