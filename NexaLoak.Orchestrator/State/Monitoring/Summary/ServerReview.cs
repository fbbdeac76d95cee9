using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Tells for each server how it is, and why the domain does not name it.</summary>
internal static class ServerReview
{
    /// <summary>The servers by a state that misses nothing.</summary>
    public static ImmutableArray<ServerSummary> Fresh(FleetData fleet, NodeView view) => Review(fleet, view, node =>
    {
        (ServerState state, long since) = StateOf(fleet, node);
        return fleet.Published.ContainsKey(node.Address)
            ? new ServerSummary(node.Name, node.Address, state, since, true, WhyStill(fleet, node) is { Length: > 0 } why
                ? why
                : CheckFindings.Note(fleet, node.Name) ?? "")
            : new ServerSummary(node.Name, node.Address, state, since, false, WhyNot(fleet, node, view));
    });

    /// <summary>The servers by what a node knows without a leader: its own service, what it probes itself, and old verdicts.</summary>
    public static ImmutableArray<ServerSummary> Old(FleetData fleet, NodeView view) => Review(fleet, view, node =>
    {
        ServiceReport? seen = view.Sightings.GetValueOrDefault(node.Name);
        bool isPublished = fleet.Published.ContainsKey(node.Address);

        // An open port does not show that a failed check passes again, and newer results need a leader.
        CheckResult? failure = CheckFindings.LastingFailure(fleet, node.Name, view.NowUnixMs);
        if (node.Name == view.Name && (seen?.State, failure) is (ServiceState.Down, _) or (ServiceState.Up, null))
        {
            ServerState own = seen!.State == ServiceState.Up ? ServerState.Healthy : ServerState.Down;
            return new ServerSummary(node.Name, node.Address, own, seen.SinceUnixMs, isPublished, "according to its own probe");
        }

        string now = seen?.State switch
        {
            ServiceState.Up => $"port {node.ServicePort} answers {view.Name}; ",
            ServiceState.Down => $"port {node.ServicePort} does not answer {view.Name}; ",
            _ => "",
        };
        (ServerState last, long since) = StateOf(fleet, node);
        (last, since) = last == ServerState.Healthy && failure is not null ? (ServerState.Down, failure.SinceUnixMs) : (last, since);
        string old = since == 0 ? "never evaluated" : $"last known status: {Word(last)} since {Words.Moment(since, view.NowUnixMs)}";
        return new ServerSummary(node.Name, node.Address, ServerState.Unknown, view.LeaderHeardUnixMs, isPublished, now + old);
    });

    /// <summary>Whether a service that is held to be down answers again.</summary>
    public static bool IsServiceBack(FleetData fleet, string node) =>
        fleet.Services.GetValueOrDefault(node) is { IsDown: true } && ServiceElectorate.Judge(fleet, node) == ServiceState.Up
        && fleet.ChecksOf(node).Fault is null;

    /// <summary>Whether a server is found down in a term in which it has not reported, and so may be lost altogether.</summary>
    public static bool IsUnheard(FleetData fleet, string node) =>
        fleet.FindServer(node) is { Condition: NodeCondition.ServiceDown }
        && fleet.Reports.GetValueOrDefault(new ReportKey(node, node)) is { Term: > 0 } own
        && Watchers.Of(fleet, node).Any(watcher => fleet.Reports.GetValueOrDefault(new ReportKey(watcher, node))?.Term > own.Term);

    /// <summary>The state as people read it.</summary>
    public static string Word(ServerState state) => state.ToString().ToLowerInvariant();

    private static ImmutableArray<ServerSummary> Review(FleetData fleet, NodeView view, Func<FleetNode, ServerSummary> review) =>
    [
        .. fleet.Nodes.Values.Select(node => review(node) with
        {
            IsByHand = !fleet.Published.ContainsKey(node.Address) && FoundAt(fleet, node) is not null,
            IsEntry = fleet.Server(node).Role == ServerRole.Entry,
        })
            .Concat(view.Members.Values.Where(name => !fleet.Nodes.ContainsKey(name))
                .Select(name => new ServerSummary(name, "", ServerState.Unknown, 0, false, "has never reported to the fleet")))
            .OrderBy(server => server.Name, StringComparer.Ordinal),
    ];

    private static (ServerState State, long SinceUnixMs) StateOf(FleetData fleet, FleetNode node) =>
        fleet.Server(node).DrainedSince is { } drained
        ? (ServerState.Drained, drained)
        : StateOf(fleet, node, fleet.Server(node).Condition);

    private static (ServerState State, long SinceUnixMs) StateOf(FleetData fleet, FleetNode node, NodeCondition condition) => condition switch
    {
        NodeCondition.Crashed => (ServerState.Crashed, node.HealthSinceUnixMs),
        NodeCondition.ControlUnreachable => (ServerState.Silent, node.ControlSinceUnixMs),
        NodeCondition.ServiceDown => (ServerState.Down, DownSince(fleet, node)),
        NodeCondition.Banned => (ServerState.Banned, fleet.Bans.Of(node)!.SinceUnixMs),
        NodeCondition.Healthy => (ServerState.Healthy,
            Math.Max(Math.Max(node.HealthSinceUnixMs, node.ControlSinceUnixMs), LastReturn(fleet, node))),
        _ => (ServerState.New, node.RegisteredUnixMs),
    };

    private static long LastReturn(FleetData fleet, FleetNode node) => fleet.Incidents.FindLast(incident => incident.Node == node.Name
        && incident.Kind is IncidentKind.ServiceRestored or IncidentKind.Unbanned or IncidentKind.Undrained)?.TimeUnixMs ?? 0;

    private static long DownSince(FleetData fleet, FleetNode node) => fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true } verdict
        ? verdict.SinceUnixMs
        : fleet.Reports.Where(report => report.Key.Target == node.Name && report.Value.State == ServiceState.Down)
            .Max(report => (long?)report.Value.SinceUnixMs) ?? 0;

    private static string WhyStill(FleetData fleet, FleetNode node)
    {
        bool isToLeave = fleet.Server(node).OutOfServiceReason != UnassignReason.Unspecified;
        return !isToLeave ? FoundAt(fleet, node) is { IsWanted: true } ? "" : fleet.Names.Notes.GetValueOrDefault(node.Address) ?? NotReached(fleet, node) ?? VpnReview.Lag(fleet, node.Name)
            : fleet.Domain.Frozen.Length > 0 ? $"still in DNS, updates are suspended: {fleet.Domain.Frozen}"
            : fleet.Domain.Error.Length > 0 ? $"still in DNS: {fleet.Domain.Error}"
            : "about to be removed from DNS";
    }

    private static string? NotReached(FleetData fleet, FleetNode node) =>
        fleet.Bans.Accusers(node) is { Count: > 0 } networks ? $"unreachable from {Words.List(networks)}" : null;

    private static FoundRecord? FoundAt(FleetData fleet, FleetNode node) => fleet.Names.Found.Find(found => found.Address == node.Address);

    private static string WhyNot(FleetData fleet, FleetNode node, NodeView view) => FoundAt(fleet, node) switch
    {
        null => WhyOutside(fleet, node, view),
        { IsWanted: true } => "its record is being adopted",
        { IsProxied: true } => "in DNS through an unmanaged record, behind Cloudflare's proxy, which does not pass VPN traffic",
        _ => "in DNS through an unmanaged record",
    };

    private static string WhyOutside(FleetData fleet, FleetNode node, NodeView view)
    {
        long nowUnixMs = view.NowUnixMs;
        Operation? operation = fleet.Operations.Values.LastOrDefault(
            operation => operation.IsUnfinished && operation.Subject.Kind == OperationKind.AssignIp && operation.Subject.Address == node.Address);
        return fleet.Server(node) switch
        {
            _ when Removals.IsPaused(fleet, node) => "leaves the fleet when another server can take its users",
            { LeavesAt: { } due } => $"leaves the fleet at {Words.Moment(due, nowUnixMs)}",
            { IsDrained: true } => "drained by an operator",
            { IsRecovering: true } => "reachable again after a crash: it must stay healthy for a while first",
            { HasCrashed: true } => "crashed",
            _ when CheckFindings.FaultOf(fleet, node.Name) is { } fault => $"failed check: {fault}",
            _ when IsServiceBack(fleet, node.Name) => "its VPN service answers again: it must stay healthy for a while first",
            { Condition: NodeCondition.ServiceDown } when StartupFindings.IsStarting(fleet, view, node.Name) =>
                "its VPN service has not started yet",
            { Condition: NodeCondition.ServiceDown } => "its VPN service is down",
            _ when fleet.Bans.IsStanding(node) => $"banned: {fleet.Bans.Of(node)!.Describe()}",
            _ when fleet.Machines.IsTested(node.Name) => MachineReview.Describe(fleet.Machines.Of(node.Name)!),
            _ when fleet.IsDrainedForRestart(node.Name) => "drained for a restart of its VPN engine",
            { IsNew: true } => "not evaluated yet",
            _ when Disclosure.IsPrivate(fleet, node) => "private: only its own users know its address",
            { HasPublicAddress: false } => RelayFindings.Through(fleet, node) is { Length: > 0 } entries
                ? $"behind NAT, and reached through {entries}"
                : "behind NAT, and has no relay",
            _ when fleet.Names.Notes.TryGetValue(node.Address, out string? note) => note,
            _ when operation is { State: OperationState.Failed } =>
                $"could not be added: {Words.Sentence(operation.Note)} Next retry at {Words.Moment(operation.RetryUnixMs, nowUnixMs)}",
            _ when fleet.Domain.Frozen.Length > 0 => $"DNS updates are suspended: {fleet.Domain.Frozen}",
            _ when fleet.Domain.Error.Length > 0 => $"DNS cannot be updated: {fleet.Domain.Error}",
            _ when fleet.Domain.ListedUnixMs == 0 => "the DNS records have not been listed yet",
            _ when fleet.Published.Count >= view.MostPublished => $"in reserve: DNS already lists {fleet.Published.Count} servers",
            _ => "about to be published in DNS",
        };
    }
}
