using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Sums up what a server can tell that does not vote: of itself, and whether it hears the fleet.</summary>
internal static class ExitReview
{
    // Longer than it takes to find another voter.
    private const long PatienceMs = 30_000;

    /// <summary>The summary.</summary>
    public static FleetSummary Of(FleetData fleet, NodeView view)
    {
        ServerSummary? own = fleet.Nodes.TryGetValue(view.Name, out FleetNode? self) ? Own(fleet, view, self) : null;
        List<Verdict> findings = [.. Findings.Local(fleet, view), .. Contact(view), .. ControllerFindings.Of(fleet, view)];
        string askVoter = $"For the whole fleet, run 'nexaloak status' on {Words.List([.. view.Members.Values])}.";
        if (view.IsFresh && own is { State: ServerState.Healthy } && SeenByFleet(fleet, self!, own) is { } seen)
        {
            own = seen;
            Message problem = $"{view.Name} is {seen.Why}";
            long since = Math.Max(seen.SinceUnixMs, view.Sightings[view.Name].SinceUnixMs);
            findings.Add(
                new Wait(problem, since, "", view.MaxRecoveryMs + ServerFindings.TestMs, $"{askVoter} It shows the remedy.")
                {
                    OverdueProblem = problem,
                    Advice = askVoter,
                }.At(view.NowUnixMs));
        }
        else
        {
            findings.AddRange(Service(fleet, view, own));
        }

        findings = [.. RootCauses.Mark(findings)];
        Verdict verdict = findings.Count > 0
            ? findings[0]
            : new Verdict(
                VerdictLevel.Well, $"{view.Name} is {(view.IsEntry ? "forwarding" : "serving")}, and is connected to the fleet",
                view.StartedUnixMs, $"It is an {(view.IsEntry ? "entry server" : "exit node")}, and knows only its own status.", askVoter);
        return new FleetSummary(verdict, own is null ? [] : [own]) { Problems = [.. findings] };
    }

    // The node's own probe cannot detect that others do not reach it.
    private static ServerSummary? SeenByFleet(FleetData fleet, FleetNode self, ServerSummary own)
    {
        return fleet.Server(self).CrashedSince is { } crashed ? As(ServerState.Crashed, crashed, "recovering from a crash")
            : fleet.Services.GetValueOrDefault(self.Name) is { IsDown: true } service
                ? As(ServerState.Down, service.SinceUnixMs, "marked as down by the fleet, although its own probe succeeds")
            : fleet.Bans.Of(self) is not { } ban ? null
            : ban.State == BanState.Standing ? As(ServerState.Banned, ban.SinceUnixMs, $"banned: {ban.Describe()}")
            : As(ServerState.Healthy, ban.SinceUnixMs, "unreachable from some networks, and may be banned");

        ServerSummary As(ServerState state, long since, string why) => own with { State = state, SinceUnixMs = since, Why = why };
    }

    private static IEnumerable<Verdict> Service(FleetData fleet, NodeView view, ServerSummary? own) => own?.State switch
    {
        ServerState.Down when FaultOf(fleet, view) is { } fault => [CheckFindings.Fault(fleet, own, fault)],
        ServerState.Down when StartupFindings.IsStarting(fleet, view, own.Name) => [StartupFindings.Of(fleet, view, [own])],
        ServerState.Down =>
        [
            new Verdict(
                VerdictLevel.NeedsYou, $"The VPN service of {view.Name} is down", own.SinceUnixMs, "Its port does not answer the node's own probe.",
                ServerFindings.RemedyForDown(fleet, [own])).As(FindingKind.Service, view.Name),
        ],
        ServerState.New =>
        [
            new Wait(
                $"The VPN service of {view.Name} is being tested", view.StartedUnixMs, "", ServerFindings.TestMs,
                $"Run 'nexaloak doctor' on {view.Name}.").At(view.NowUnixMs),
        ],
        _ => [],
    };

    private static IEnumerable<Verdict> Contact(NodeView view)
    {
        if (view.IsFresh)
        {
            return [];
        }

        long since = Math.Max(view.LeaderHeardUnixMs, view.StartedUnixMs);
        string voters = Words.List([.. view.Members.Values]);
        return
        [
            new Wait(
                $"{view.Name} is connecting to the fleet", since, "", PatienceMs,
                $"Check that nexaloak is running on {voters}, and that {view.Name} can reach their fleet ports.")
            {
                OverdueProblem = $"{view.Name} cannot reach a voter that has a quorum",
                OverdueAction = view.IsEntry ? "It forwards to the exits that it has learned since it booted, and learns no new ones."
                    : view.Vpn.State is VpnServiceState.Unconfigured
                    ? "It has received no VPN config since it booted, and serves no users."
                    : "It keeps the VPN config and the users that it last received.",
            }.At(view.NowUnixMs),
        ];
    }

    private static CheckFault? FaultOf(FleetData fleet, NodeView view) =>
        CheckFindings.FaultOf(fleet, view.Name) ?? CheckFindings.LastingFailure(fleet, view.Name, view.NowUnixMs)?.Fault;

    private static ServerSummary Own(FleetData fleet, NodeView view, FleetNode self)
    {
        ServiceReport? seen = view.Sightings.GetValueOrDefault(self.Name);
        CheckFault? fault = FaultOf(fleet, view);
        ServerState state = seen?.State switch
        {
            _ when fault is not null => ServerState.Down,
            ServiceState.Up => ServerState.Healthy,
            ServiceState.Down => ServerState.Down,
            _ => ServerState.New,
        };
        return new ServerSummary(self.Name, self.Address, state, seen?.SinceUnixMs ?? 0, fleet.Published.ContainsKey(self.Address),
            fault is null ? "according to its own probe" : $"failed check: {fault}");
    }
}
