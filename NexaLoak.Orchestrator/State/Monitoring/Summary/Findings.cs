using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds whatever is the matter, and makes one verdict of it.</summary>
internal static class Findings
{
    // Longer than any election takes, and than a node needs to tell what it knows.
    private const long PatienceMs = 10_000;

    // Long enough to receive a large snapshot.
    private const long CatchUpMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The diagnosis, as <see cref="RootCauses.Mark"/> returns it.</summary>
    public static ImmutableArray<Verdict> All(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers) =>
        RootCauses.Mark(view.IsFresh
            ? [.. AddressFindings.WithHint(fleet, ServerFindings.Of(fleet, view, servers)), .. Beside(fleet, view, servers)]
            :
            [
                .. Local(fleet, view),
                .. AddressFindings.WithHint(
                    fleet, [TakeoverFindings.Of(fleet, view) ?? AddressFindings.UnreachedLeader(fleet, view) ?? WithoutLeader(view)]),
            ]);

    /// <summary>The verdict: as grave as the gravest finding, which stands first.</summary>
    public static Verdict Sum(IReadOnlyList<Verdict> findings, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        findings = [.. findings.Where(finding => finding.Cause is null)];
        if (findings.Count == 0)
        {
            long since = servers.Max(server => (long?)server.SinceUnixMs) ?? 0;
            ImmutableArray<ServerSummary> exits = servers.RemoveAll(server => server.IsEntry);
            int serving = exits.Count(server => server.State == ServerState.Healthy);
            Message well = view.ArePathsUntested
                ? Message.Of("paths_untested", $"{serving:serving} of {exits.Length:total} servers serve, but no client path is tested")
                : Message.Of("all_well", $"All well: {serving:serving} of {exits.Length:total} servers serve");
            Message headline = Message.Join("; ", Message.Join(", ", well, Entries(servers)), Drained(servers), FewVoters(view, exits));
            return new Verdict(VerdictLevel.Well, headline, since,
                Message.Of("no_operation", $"No operation is in progress."), Wait.NothingToDo);
        }

        List<Verdict> gravest = [.. findings.TakeWhile(finding => finding.Level == findings[0].Level)];
        Message more = gravest.Count > 2 ? Message.Of("and_more", $"and {gravest.Count - 2:count} more") : "";
        return new Verdict(
            findings[0].Level,
            Message.Join("; ", gravest.Take(2).Select(finding => finding.Problem).Append(more)),
            findings[0].SinceUnixMs,
            Message.Join(" ", findings.Select(finding => finding.Action).DistinctBy(action => action.Text)),
            Message.Join(" ", gravest.Select(finding => finding.Remedy).DistinctBy(remedy => remedy.Text)));
    }

    /// <summary>What there is to say beyond the servers' own troubles, in a fleet with a leader.</summary>
    public static IEnumerable<Verdict> Beside(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers) =>
    [
        .. Local(fleet, view),
        .. DomainFindings.Of(fleet, view, servers), .. BanFindings.Of(fleet, view.NowUnixMs), .. RelayFindings.Of(fleet, view.NowUnixMs), .. MachineFindings.Of(fleet, view), .. MembershipFindings.Of(fleet, view), .. UpgradeFindings.Of(fleet, view.NowUnixMs),
        .. MeshReview.Of(fleet), .. OldVersions(fleet, view), .. ControllerFindings.Of(fleet, view),
        .. ContainmentReview.Findings(fleet, view),
        .. VpnFindings.UsersWithoutLink(view),
            .. VpnFindings.BrokenPanelLinks(view),
        .. view.PathFindings,
        .. StallsOrBlockedPath(fleet, view),
        .. SecretFindings.Of(fleet, view),
        .. UserLossFindings.Of(fleet, view.NowUnixMs),
        .. InterferenceFindings.Of(fleet, view.NowUnixMs),
        .. ObserverFindings.Of(fleet, view.NowUnixMs),
        .. DomainHealthFindings.Of(fleet, view.NowUnixMs),
        .. CertificateFindings.Of(view), .. CertificateFindings.OfDomain(view),
        .. PortFindings.Of(fleet, view.NowUnixMs),
        .. AddressFindings.Of(fleet, view.NowUnixMs),
        .. CheckFindings.Of(fleet, view.NowUnixMs, servers), .. CostFindings.Of(fleet, view),
            .. Overload.Findings(fleet, view.NowUnixMs),
        .. VpnRolloutFindings.Of(fleet, view), .. RealityKeyFindings.Of(fleet),
        .. ClockFindings.Of(fleet, view), .. TrafficFindings.Of(fleet, view.NowUnixMs), .. WebhookFindings.Of(fleet),
        .. RecoveryFileFindings.Of(fleet),
        .. SlowServerFindings.Of(fleet),
    ];

    /// <summary>What a node knows also without a leader.</summary>
    public static IEnumerable<Verdict> Local(FleetData fleet, NodeView view) =>
        [.. DiskFindings.Of(fleet, view), .. Trouble(view), .. VpnFindings.Of(fleet, view)];

    private static IEnumerable<Verdict> Trouble(NodeView view) => view is { Trouble: "", Vpn.HostError: "" }
        ? []
        : [new Verdict(VerdictLevel.NeedsYou,
            Message.Of("server_error", $"{view.Name:server} reports an error"), 0, Words.Sentence(view.Trouble),
            view.Vpn.HostError.Length > 0 ? view.Vpn.HostError : Message.Of("fix_server_error", $"Fix the error on {view.Name:server}."))
            .As(view.Vpn.HostError.Length > 0 ? FindingKind.Host : FindingKind.Node, view.Name)];

    // A freeze moves users to the reserves too, and the remedies for a blocked name or port would not help them.
    private static Verdict[] StallsOrBlockedPath(FleetData fleet, NodeView view) =>
        (StallFindings.Of(fleet, view.NowUnixMs, view.RemedyForUdp).FirstOrDefault() ?? view.BlockedPath) is { } finding ? [finding] : [];

    private static Message Entries(ImmutableArray<ServerSummary> servers) =>
        servers.Where(server => server is { IsEntry: true, State: ServerState.Healthy }).ToList() is [_, ..] entries
            ? Message.Of("also_through", $"also through {ServerFindings.Names(entries):servers}")
            : "";

    private static Message Drained(ImmutableArray<ServerSummary> servers)
    {
        List<ServerSummary> drained = [.. servers.Where(server => server.State == ServerState.Drained)];
        return drained.Count == 0 ? "" :
            Message.Of("servers_drained", $"{ServerFindings.Names(drained):servers} {ServerFindings.Are(drained)} drained");
    }

    // Admitted servers get their votes only after a while, and until then the fleet does not survive the loss of a voter.
    private static Message FewVoters(NodeView view, ImmutableArray<ServerSummary> servers) =>
        view.Members.Count is 1 or 2 && servers.Length > view.Members.Count + (view.HasStandby ? 1 : 0)
            ? Message.Of("few_voters",
                $"only {Message.List([.. view.Members.Values]):servers} {(view.Members.Count == 1 ? "votes" : "vote")}")
            : "";

    private static Verdict WithoutLeader(NodeView view)
    {
        if (view.Leader is not null)
        {
            return new Wait(
                Message.Of("catching_up", $"{view.Name:server} is catching up with the fleet"),
                view.StartOf(ObservedWaits.CatchingUp),
                Message.Of("status_outdated", $"Its status is out of date until then."),
                CatchUpMs,
                Message.Of("check_replica",
                    $"Run 'nexaloak doctor' on {view.Name:server} to test its disk and its connections, and start any voter that is down."))
                .At(view.NowUnixMs);
        }

        int count = view.Members.Count;
        List<string> others = [.. view.Members.Values.Where(name => name != view.Name).Order(StringComparer.Ordinal)];
        return new Wait(
            Message.Of("election", $"No leader at the moment"),
            Math.Max(view.LeaderHeardUnixMs, view.StartedUnixMs),
            Message.Of("electing", $"The voters are electing one."),
            PatienceMs,
            Message.Of("restore_majority",
                $"See the status on {Message.List(others):servers}. If there is a leader, repair the network of {view.Name:server}. "
                + $"Otherwise, check that nexaloak is running on the voters, and that they can reach each other: "
                + $"{count / 2 + 1:needed} of {count:voters} are needed."))
        {
            OverdueProblem =
                Message.Of("no_majority", $"No leader: {view.Name:server} cannot reach a majority of the {count:voters} voters"),
            OverdueAction = Message.Of("no_changes_without_leader",
                $"{view.Name:server} accepts no changes. If the other voters have a majority, they still manage the fleet and its DNS. "
                + $"Running servers keep serving."),
        }.At(view.NowUnixMs);
    }

    // A node that has not said what it knows since the term began, though it has been heard for longer than that takes, can't say it.
    private static IEnumerable<Verdict> OldVersions(FleetData fleet, NodeView view)
    {
        ImmutableSortedSet<uint> wanted = CommandKinds.Baseline.Except(fleet.AgreedKinds);
        if (wanted.IsEmpty || fleet.Rollout is not null || view.Announcements.Term != view.Term)
        {
            return [];
        }

        List<string> old =
        [
            .. fleet.Nodes.Values.Where(node => fleet.Server(node).IsConnected
                && fleet.Membership.Votes(node)
                && view.NowUnixMs - node.ControlSinceUnixMs > PatienceMs
                && !wanted.IsSubsetOf(view.Announcements.ByNode.GetValueOrDefault(node.RaftId, []))).Select(node => node.Name),
        ];
        Message effect = Message.Of("features_wait_for_servers", $"New features stay off until all servers support them.");
        return old.Count == 0 ? [] : [UpgradeFindings.Older(old, effect, "")];
    }
}
