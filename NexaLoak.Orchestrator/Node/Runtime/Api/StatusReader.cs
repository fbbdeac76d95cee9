using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Puts together what this node knows, for the API. Safe to use from any thread.</summary>
internal sealed class StatusReader(
    NodeDescription node, IRaft raft, FleetState state, OwnSightings sightings, IVpnReporter vpn, DataDisk disk, DnsAccessReport dns,
    ControllerRegistry controllers, AuxiliaryFiles auxiliary, IEnumerable<IStatusSource> features, TimeProvider time)
{
    /// <summary>Version of this program.</summary>
    public static readonly string Version = typeof(StatusReader).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    private readonly long _started = time.GetTimestamp();
    private long _leaderHeardUnixMs;

    /// <summary>The node and the fleet as of now.</summary>
    public NodeStatus Read()
    {
        RaftStatus status = raft.Status;
        FleetView view = state.View;
        NodeView own = Look(status);
        FleetSummary summary = FleetSummary.Of(view.Fleet, own);
        var common = new NodeStatus
        {
            Cluster = node.Cluster,
            Node = node.Name,
            Version = Version,
            UptimeSeconds = Math.Round(time.GetElapsedTime(_started).TotalSeconds, 1),
            Role = node.IsExit ? "exit" : Word(status.Role),
            Ready = status.IsReady,
            Trouble = Joined(RaftAdvice.Of(RaftHealth.Evaluate(status with { Peers = [] })), disk.Trouble, DnsTrouble()).NullIfEmpty(),
            Term = status.Term,
            Leader = NameOf(status.Leader),
            LastIndex = status.LastIndex,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            BaseIndex = status.BaseIndex,
            SnapshotIndex = status.SnapshotIndex,
            State = node.IsExit ? new StateStatus(0, "") : new StateStatus(view.AppliedIndex, view.StateHash),
            Nodes = Nodes(view.Fleet, own.IsFresh),
            Domain = Domain(view.Fleet, own),
            Operations = [.. view.Fleet.Operations.Values.Select(operation => Operation(operation, DomainOf(view.Fleet, own)))],
            Verdict = Verdict(summary.Verdict),
            Problems = [.. summary.Problems.Select(Verdict), .. AdviceAsProblems(view.Fleet, own)],
            Advice = Advise(view.Fleet, own),
            Picture = new PictureStatus(own.IsFresh, Moment(own.LeaderHeardUnixMs), Moment(FleetSummary.LastChangeUnixMs(view.Fleet))),
            Servers = Servers(view.Fleet, summary, status),
            Failure = status.Failure?.Message,
            CorruptFiles = auxiliary.SetAside,
        };
        return features.Aggregate(common, (partial, feature) => feature.AddStatus(partial, view.Fleet, own));
    }

    /// <summary>Every registered node, by name.</summary>
    public IReadOnlyList<FleetNodeStatus> ReadNodes() => Nodes(state.View.Fleet, raft.Status.IsReady);

    /// <summary>The newest incidents, the newest last.</summary>
    public IReadOnlyList<IncidentStatus> ReadIncidents() => Incidents(StartupIncidents.Omit(state.View.Fleet.Incidents));

    /// <summary>The same with the outages of servers that had yet to serve, as API v1 lists them.</summary>
    public IReadOnlyList<IncidentStatus> ReadAllIncidents() => Incidents(state.View.Fleet.Incidents);

    private static IncidentStatus[] Incidents(IEnumerable<Incident> incidents) =>
    [
        .. incidents.Select(incident => new IncidentStatus(
            incident.Number,
            DateTimeOffset.FromUnixTimeMilliseconds(incident.TimeUnixMs),
            Word(incident.Kind),
            incident.Node,
            incident.Address,
            incident.Note.NullIfEmpty())),
    ];

    /// <summary>What people read about the fleet, from this node.</summary>
    public FleetSummary Summarize() => FleetSummary.Of(state.View.Fleet, Look(raft.Status));

    /// <summary>The advice of all features.</summary>
    public AdviceResponse[] Advise(FleetData fleet, NodeView own) => own is { IsFresh: true, IsExit: false }
        ? [.. features.SelectMany(feature => feature.Advise(fleet, own))
            .Select(advice => new AdviceResponse(advice.Id, advice.Text, fleet.Alerts.Dismissed.Contains(advice.Id)))]
        : [];

    // Scripts and earlier command lines look for a lack of voters among the problems.
    private static IEnumerable<VerdictStatus> AdviceAsProblems(FleetData fleet, NodeView own) => own is { IsFresh: true, IsExit: false }
        ? SpareFindings.NotDismissed(fleet, own).Select(shortage => Verdict(shortage) with { IsAdvice = true })
        : [];

    /// <summary>What this node knows of its own.</summary>
    public NodeView Look(RaftStatus status)
    {
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var own = new NodeView
        {
            Name = node.Name,
            IsExit = node.IsExit,
            IsEntry = node.IsEntry,
            MostPublished = node.MostPublished,
            ReplaceAfterMs = (long)node.ReplaceAfter.TotalMilliseconds,
            WantedSpares = node.WantedSpares,
            Members = Members(status).ToImmutableSortedDictionary(member => member.Value, member => NameOf(member)!),
            HasStandby = state.View.Fleet.Membership.Standby != 0,
            NowUnixMs = now,
            StartedUnixMs = now - (long)time.GetElapsedTime(_started).TotalMilliseconds,
            Term = status.Term,
            Leader = NameOf(status.Leader),
            IsFresh = status.IsReady,
            LeaderHeardUnixMs = status.SinceLeaderContact is { } silence ? Steady(now - (long)silence.TotalMilliseconds) : 0,
            Trouble = OwnTrouble(status),
            DiskFreeMib = disk.FreeMib,
            Degraded = controllers.Degraded,
            ControllerErrors = controllers.Errors,
            Sightings = sightings.Newest,
            Vpn = vpn.Report,
            Announcements = state.Announcements,
        };
        return features.Aggregate(own, (partial, feature) => feature.AddToView(partial, state.View.Fleet));
    }

    /// <summary>
    /// The name that the published addresses belong to: the leader's. This node may still have another one, since a change of the configuration goes from server
    /// to server.
    /// </summary>
    public string DomainOf(FleetData fleet, NodeView own) =>
        fleet.MainName(fleet.Names.Configured.GetValueOrDefault(own.Leader ?? own.Name, node.Domain));

    /// <summary>A verdict as the API words it.</summary>
    public static VerdictStatus Verdict(Verdict verdict) => new(
        JsonNamingPolicy.KebabCaseLower.ConvertName(verdict.Level.ToString()),
        verdict.Headline, Moment(verdict.SinceUnixMs), verdict.Doing, verdict.You, verdict.Code)
    {
        Messages = new VerdictMessages(verdict.Problem, verdict.Action, verdict.Remedy),
        AbsorbedBy = verdict.Cause?.Headline,
    };

    /// <summary>The servers as the API words them.</summary>
    public ServerStatus[] Servers(FleetData fleet, FleetSummary summary, RaftStatus status)
    {
        Dictionary<string, ServerFigures> figures = FiguresOf(fleet, status);
        return [.. summary.Servers.Select(server => Server(server, fleet, status, figures.GetValueOrDefault(server.Name)))];
    }

    /// <summary>The current measurements by server. Without a leader there are none, because no report arrives.</summary>
    public Dictionary<string, ServerFigures> FiguresOf(FleetData fleet, RaftStatus status) =>
        status.IsReady ? ServerFigures.Of(fleet, time.GetUtcNow().ToUnixTimeMilliseconds()) : [];

    /// <summary>The VPN service of this node and the document of the fleet as the API words them.</summary>
    public static VpnStatus Vpn(FleetData fleet, NodeView own) => new(
        Word(own.Vpn.State),
        own.IsEntry ? "none; the edge proxy forwards users to the exits" : VpnReview.Describe(own.Vpn),
        own.Vpn.Engine.NullIfEmpty(),
        own.Vpn.DocumentVersion,
        own.Vpn.Error.NullIfEmpty(),
        fleet.Vpn.Version == 0 ? null : new VpnDocumentStatus(
            fleet.Vpn.Version, fleet.Vpn.Author.NullIfEmpty(), fleet.Vpn.Node.NullIfEmpty(), DateTimeOffset.FromUnixTimeMilliseconds(fleet.Vpn.SetUnixMs)))
    {
        Warning = VpnReview.Warning(own.Vpn, own.NowUnixMs).NullIfEmpty(),
        Users = fleet.Users.Users.Count,
        Traffic = fleet.Traffic.Servers.IsEmpty || own.IsExit ? null : Traffic(fleet.Traffic, own.NowUnixMs),
    };

    private ServerStatus Server(ServerSummary server, FleetData fleet, RaftStatus status, ServerFigures? figures)
    {
        const double Whole = 1_000;
        FleetNode? node = fleet.Nodes.GetValueOrDefault(server.Name);
        ServerVitals? vitals = figures?.Vitals;
        string? raftUrl = node is null ? null : status.Configuration.Addresses.GetValueOrDefault(new NodeId(node.RaftId));
        return new ServerStatus
        {
            Id = server.Name,
            Address = server.Address,
            Ipv6 = fleet.Ipv6.GetValueOrDefault(server.Name),
            Entry = node is { IsEntry: true },
            Leaving = node is { RemovalDueUnixMs: not 0 },
            Role = server.Name == NameOf(status.Leader) ? "leader"
                : Members(status).Any(member => NameOf(member) == server.Name) ? "voter"
                : node is not null && fleet.Server(node).IsStandby ? "standby"
                : node is not null ? "exit" : null,
            RaftAddress = raftUrl?.Split("://")[^1].TrimEnd('/'),
            FleetAddress = raftUrl is null ? null : node!.Profile.FleetAddress.NullIfEmpty(),
            State = ServerReview.Word(server.State),
            Since = Moment(server.SinceUnixMs),
            Published = server.IsPublished,
            ByHand = server.IsByHand,
            Why = server.Why,
            Through = node is null ? [] : [.. fleet.Relays.OpenTo(node).Select(relay => relay.Entry)],
            Relays = fleet.Relays.Entries.Contains(server.Name),
            DocumentVersion = fleet.DocumentUses.GetValueOrDefault(server.Name, DocumentUse.None).Version,
            Country = node?.Profile.Country.NullIfEmpty(),
            Provider = node?.Profile.Provider.NullIfEmpty(),
            Title = node?.Title.NullIfEmpty(),
            Users = figures?.Users,
            Processor = vitals?.Processor / Whole,
            Memory = vitals?.Memory / Whole,
            ResponseMs = figures?.ResponseMs,
            MegabitsPerSecond = figures?.Load?.KilobitsPerSecond / Whole,
            Term = vitals is { Term: > 0 } ? vitals.Term : null,
            LogIndex = vitals is { LogIndex: > 0 } ? vitals.LogIndex : null,
            EndToEnd = server.State is ServerState.Crashed or ServerState.Silent
                ? EndToEndStatus.Unchecked
                : EndToEndStatus.Of(fleet.ChecksOf(server.Name)),
            BlockedFrom = node is null ? [] : fleet.Bans.Accusers(node),
            ReachedBy = status.IsReady ? Observers(fleet, server.Name, ServiceState.Up) : [],
            NotReachedBy = status.IsReady ? Observers(fleet, server.Name, ServiceState.Down) : [],
        };
    }

    private static TrafficStatus Traffic(FleetTraffic traffic, long nowUnixMs)
    {
        var figures = Figures.Of(traffic, nowUnixMs);
        string text = string.Create(
            CultureInfo.InvariantCulture, $"{figures.Online} online; {ByteSize.Describe(figures.Day)} in 24 hours, {ByteSize.Describe(figures.Week)} in 7 days, {ByteSize.Describe(figures.Month)} in 30 days");
        return new TrafficStatus(figures.Online, figures.Day, figures.Week, figures.Month, Figures.Count(traffic.Crashes, nowUnixMs), Figures.Count(traffic.Bans, nowUnixMs), text);
    }

    /// <summary>The rented servers as the API words them.</summary>
    public static RentedStatus[] Rented(FleetData fleet) =>
    [
        .. fleet.Machines.Machines.Values.Where(machine => machine.IsStanding).OrderBy(machine => machine.Name, StringComparer.Ordinal).Select(machine => new RentedStatus(
            machine.Name,
            machine.Place,
            MachineReview.Describe(machine),
            DateTimeOffset.FromUnixTimeMilliseconds(machine.StageUnixMs),
            machine.MonthlyCents / 100m,
            machine.Note.NullIfEmpty() ?? machine.Quality.NullIfEmpty(),
            [.. machine.Stages.Select(stage =>
                new RentedStageStatus(MachineReview.Describe(stage.Stage), DateTimeOffset.FromUnixTimeMilliseconds(stage.UnixMs)))])
        {
            Currency = machine.Currency.NullIfEmpty(),
        }),
    ];

    /// <summary>A time of the replicated state; <c>null</c> for none.</summary>
    public static DateTimeOffset? Moment(long unixMs) => unixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMs);

    // Counted back from now, the same moment comes out a little differently each time.
    private long Steady(long unixMs)
    {
        const long Difference = 100;
        long known = Interlocked.Read(ref _leaderHeardUnixMs);
        if (Math.Abs(unixMs - known) < Difference)
        {
            return known;
        }

        Interlocked.Exchange(ref _leaderHeardUnixMs, unixMs);
        return unixMs;
    }

    // A missing leader or voter is the fleet's problem, and has a finding of its own.
    private string OwnTrouble(RaftStatus status)
    {
        RaftHealth health = RaftHealth.Evaluate(status with { SinceLeaderContact = TimeSpan.Zero, Leader = status.Id, Peers = [] });

        // Until the node has reached a leader nothing is committed, which is no fault of this node's disk.
        bool onlyWaits = health.State == RaftHealthState.Degraded && (status.Leader.IsNone || !status.IsReady)
            && status is { IsStorageStalled: false, IsStateMachineStalled: false, IsStateDisputed: false, IdentityConflict: null }
            && status.SnapshotFailures == 0 && status.AppliedIndex >= status.CommitIndex;
        return Joined(
            onlyWaits ? null : RaftAdvice.Of(health), disk.FreeMib == 0 ? disk.Trouble : null, DnsTrouble(), vpn.Report.HostError);
    }

    // When the leader fails too, the domain's own status reports it.
    private string DnsTrouble() => state.View.Fleet.Domain.Error.Length > 0 ? "" : dns.Refusal;

    private static string Joined(params string?[] texts) => string.Join(' ', texts.Where(text => !string.IsNullOrEmpty(text)));

    private static FleetNodeStatus[] Nodes(FleetData fleet, bool isFresh) => [.. fleet.Nodes.Values.Select(node => new FleetNodeStatus
    {
        Name = node.Name,
        RaftId = node.RaftId,
        Address = node.Address,
        ServicePort = node.ServicePort,
        Api = node.ApiAddress,
        Condition = Word(isFresh ? fleet.Server(node).Condition : NodeCondition.Unknown),
        Health = Word(node.Health),
        HealthSince = Moment(node.HealthSinceUnixMs),
        Control = Word(node.Control),
        ServiceUp = Observers(fleet, node.Name, ServiceState.Up),
        ServiceDown = Observers(fleet, node.Name, ServiceState.Down),
        Published = fleet.Published.ContainsKey(node.Address),
    })];

    private static string[] Observers(FleetData fleet, string target, ServiceState seen) =>
    [
        .. from report in fleet.Reports
           where report.Key.Target == target && report.Value.State == seen
               && (report.Key.Observer == target || Watchers.Of(fleet, target).Contains(report.Key.Observer))
           select report.Key.Observer,
    ];

    private static OperationStatus Operation(Operation operation, string domain) => new(
        operation.Id,
        Word(operation.Subject.Kind),
        operation.Subject.Node,
        operation.Subject.Address,
        Word(operation.State),
        operation.Term,
        operation.Attempt,
        DateTimeOffset.FromUnixTimeMilliseconds(operation.ChangedUnixMs),
        operation.Note.NullIfEmpty(),
        operation.Subject.Domain == domain ? null : operation.Subject.Domain.NullIfEmpty());

    private static string Word<T>(T value)
        where T : struct, Enum
        => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    private DomainReport Domain(FleetData fleet, NodeView own) => new(
        DomainOf(fleet, own),
        [.. fleet.Published.Keys],
        Moment(fleet.Domain.ListedUnixMs),
        fleet.Domain.Frozen.NullIfEmpty(),
        fleet.Domain.Error.NullIfEmpty());

    // A node that is still to hear of its cluster knows the members that it was told of. Who is still catching up does not vote yet.
    private IEnumerable<NodeId> Members(RaftStatus status) =>
        status.Configuration.IsEmpty ? node.Members.Keys : status.Configuration.Members.Where(status.Configuration.IsVoter);

    private string? NameOf(NodeId id) => id.IsNone
        ? null
        : state.View.Fleet.NodeByRaftId(id.Value)?.Name ?? node.Members.GetValueOrDefault(id) ?? node.FindName(id) ?? $"server {id}";
}
