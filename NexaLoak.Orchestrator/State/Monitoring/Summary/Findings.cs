using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds whatever is the matter, and makes one verdict of it.</summary>
internal static class Findings
{
    /// <summary>What an operator likes to read.</summary>
    public const string NothingToDo = "Nothing to do.";

    // Longer than any election takes, and than a node needs to tell what it knows.
    private const long PatienceMs = 10_000;

    /// <summary>Every finding, the gravest first.</summary>
    public static ImmutableArray<Verdict> All(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        IEnumerable<Verdict> found = view.IsFresh
            ? [.. ServerFindings.Of(fleet, view, servers), .. Beside(fleet, view, servers)]
            : [WithoutLeader(view)];
        return [.. Trouble(view).Concat(VpnFindings.Of(fleet, view)).Concat(found).OrderByDescending(finding => finding.Level)];
    }

    /// <summary>The verdict: as grave as the gravest finding, which stands first.</summary>
    public static Verdict Sum(IReadOnlyList<Verdict> findings, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        if (findings.Count == 0)
        {
            long since = servers.Max(server => (long?)server.SinceUnixMs) ?? 0;
            ImmutableArray<ServerSummary> exits = servers.RemoveAll(server => server.IsEntry);
            int serving = exits.Count(server => server.State == ServerState.Healthy);
            string headline =
                $"All well: {serving} of {exits.Length} servers serve{Entries(servers)}{Drained(servers)}{FewVoters(view, exits)}";
            return new Verdict(VerdictLevel.Well, headline, since, "No operation is in progress.", NothingToDo);
        }

        List<Verdict> gravest = [.. findings.TakeWhile(finding => finding.Level == findings[0].Level)];
        string more = gravest.Count > 2 ? $"; and {gravest.Count - 2} more" : "";
        return new Verdict(
            findings[0].Level,
            string.Join("; ", gravest.Take(2).Select(finding => finding.Headline)) + more,
            findings[0].SinceUnixMs,
            string.Join(' ', findings.Select(finding => finding.Doing).Where(text => text.Length > 0).Distinct()),
            string.Join(' ', gravest.Select(finding => finding.You).Distinct()));
    }

    /// <summary>What there is to say beyond the servers' own troubles, in a fleet with a leader.</summary>
    public static IEnumerable<Verdict> Beside(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers) =>
    [
        .. DomainFindings.Of(fleet, view, servers), .. BanFindings.Of(fleet, view.NowUnixMs), .. RelayFindings.Of(fleet, view.NowUnixMs), .. MachineFindings.Of(fleet, view), .. MembershipFindings.Of(fleet, view), .. UpgradeFindings.Of(fleet),
        .. MeshReview.Of(fleet), .. OldVersions(fleet, view), .. ControllerFindings.Of(fleet, view),
        .. ObserverFindings.Of(fleet, view.NowUnixMs),
        .. DomainHealthFindings.Of(fleet, view.NowUnixMs),
        .. PortFindings.Of(fleet, view.NowUnixMs),
        .. CheckFindings.Of(fleet, view.NowUnixMs, servers), .. CostFindings.Of(fleet, view),
        .. VpnRolloutFindings.Of(fleet), .. RealityKeyFindings.Of(fleet),
        .. ClockFindings.Of(fleet), .. TrafficFindings.Of(fleet, view.NowUnixMs), .. WebhookFindings.Of(fleet),
    ];

    /// <summary>What the asked node complains about.</summary>
    public static IEnumerable<Verdict> Trouble(NodeView view) => view.Trouble.Length == 0
        ? []
        : [new Verdict(VerdictLevel.NeedsYou, $"{view.Name} reports an error", 0, Words.Sentence(view.Trouble),
            $"Fix the error on {view.Name}.")];

    private static string Entries(ImmutableArray<ServerSummary> servers) =>
        servers.Where(server => server is { IsEntry: true, State: ServerState.Healthy }).ToList() is [_, ..] entries
            ? $", also through {ServerFindings.Names(entries)}"
            : "";

    private static string Drained(ImmutableArray<ServerSummary> servers)
    {
        List<ServerSummary> drained = [.. servers.Where(server => server.State == ServerState.Drained)];
        return drained.Count == 0 ? "" : $"; {ServerFindings.Names(drained)} {ServerFindings.Are(drained)} drained";
    }

    // Admitted servers get their votes only after a while, and until then the fleet does not survive the loss of a voter.
    private static string FewVoters(NodeView view, ImmutableArray<ServerSummary> servers) =>
        view.Members.Count is 1 or 2 && servers.Length > view.Members.Count
            ? $"; only {Words.List([.. view.Members.Values])} {(view.Members.Count == 1 ? "votes" : "vote")}"
            : "";

    private static Verdict WithoutLeader(NodeView view)
    {
        if (view.Leader is not null)
        {
            return new Verdict(VerdictLevel.Handled, $"{view.Name} is catching up with the fleet", 0,
                "Its status is out of date until then.", NothingToDo);
        }

        long since = Math.Max(view.LeaderHeardUnixMs, view.StartedUnixMs);
        if (view.NowUnixMs - since < PatienceMs)
        {
            return new Verdict(VerdictLevel.Handled, "No leader at the moment", since, "The voters are electing one.",
                "Nothing yet: it takes a few seconds.");
        }

        int count = view.Members.Count;
        List<string> others = [.. view.Members.Values.Where(name => name != view.Name).Order(StringComparer.Ordinal)];
        return new Verdict(
            VerdictLevel.NeedsYou,
            $"No leader: {view.Name} cannot reach a majority of the {count} voters",
            since,
            "Without a leader the fleet makes no changes: DNS stays unchanged, and running servers keep serving.",
            $"Check that nexaloak is running on {Words.List(others)}, and that the voters can reach each other: "
                + $"{count / 2 + 1} of {count} are needed.");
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
            .. fleet.Nodes.Values.Where(node => node.Control == ControlState.Reachable
                && fleet.Membership.Votes(node)
                && view.NowUnixMs - node.ControlSinceUnixMs > PatienceMs
                && !wanted.IsSubsetOf(view.Announcements.ByNode.GetValueOrDefault(node.RaftId, []))).Select(node => node.Name),
        ];
        return old.Count == 0 ? [] :
        [
            new Verdict(
                VerdictLevel.NeedsYou,
                $"{Words.List(old)} {(old.Count == 1 ? "runs" : "run")} an older version",
                0,
                "New features stay off until all servers support them.",
                $"Update nexaloak on {Words.List(old)}."),
        ];
    }
}
