using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// While this node leads, checks that each server's VPN port belongs to the fleet. Port probes pass for anything that listens, also for
/// the next customer at the address of a server that is off or behind NAT.
/// </summary>
internal sealed partial class StrangerDetection(
    IPortIdentifier identifier,
    IProbeBudget budget,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<StrangerDetection> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan SuspectInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RoutineInterval = TimeSpan.FromSeconds(30);

    // Each handshake reaches a third-party REALITY target.
    private static readonly TimeSpan LimitedInterval = TimeSpan.FromMinutes(5);

    // Outlasts the delivery of a new certificate, and a restart of the engine.
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(14);

    // Since when the tests of an address have contradicted the state.
    private readonly Dictionary<string, long> _contradicted = [];
    private long? _testedAll;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(SuspectInterval).WhenAgreed(state, Command.KindOneofCase.ReportStranger);

    /// <inheritdoc/>
    protected override void BeginRun() => _contradicted.Clear();

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        bool isLimited = budget.IntervalOf(fleet, fleet.NodeByRaftId(Raft.Id.Value)?.Name ?? "") > TimeSpan.Zero;
        TimeSpan interval = isLimited ? LimitedInterval : RoutineInterval;
        bool testsAll = _contradicted.Count > 0 || _testedAll is not { } last || Time.GetElapsedTime(last) >= interval;
        _testedAll = testsAll ? Time.GetTimestamp() : _testedAll;
        FleetNode[] servers = [.. fleet.Nodes.Values.Where(node => IsComparable(fleet, node) && (testsAll || IsSuspect(fleet, node)))];
        PortIdentity[] found = servers.Length == 0 ? [] : await identifier.IdentifyAsync([.. servers.Select(PortOf)], lost);
        HashSet<string> pending = [];
        foreach ((FleetNode node, PortIdentity identity) in servers.Zip(found))
        {
            bool isPresent = IsStranger(fleet, node, identity);
            if (isPresent == Strangers.IsAt(fleet, node.Name))
            {
                continue;
            }

            _contradicted.TryAdd(node.Address, Time.GetTimestamp());
            if (identity is not PortIdentity.Fleet && Time.GetElapsedTime(_contradicted[node.Address]) < Confirmation)
            {
                pending.Add(node.Address);
                continue;
            }

            var report = new ReportStranger
            {
                Name = node.Name,
                Address = node.Address,
                IsPresent = isPresent,
            };
            await proposer.ProposeAsync(new Command { ReportStranger = report }, term, lost);
            LogIdentified(node.Address, node.Name, isPresent ? "another machine" : "no other machine");
        }

        Array.ForEach([.. _contradicted.Keys.Except(pending)], address => _contradicted.Remove(address));
    }

    private static IPEndPoint PortOf(FleetNode node) => new(IPAddress.Parse(node.Address), node.ServicePort);

    private static bool IsSuspect(FleetData fleet, FleetNode node) => fleet.Server(node).IsLost || Strangers.IsAt(fleet, node.Name);

    // A connected server is not blamed for silence, or for a fault that its own checks report. An overload explains silence too.
    private bool IsStranger(FleetData fleet, FleetNode node, PortIdentity identity) =>
        fleet.Server(node).IsDisconnected
            ? identity is PortIdentity.Stranger
                || (identity is PortIdentity.Silent && !Overload.WasReported(fleet, node.Name, proposer.NowUnixMs))
            : identity is PortIdentity.Stranger && !fleet.ChecksOf(node.Name).Results.Any(ConcernsHandshake);

    private static bool ConcernsHandshake(CheckResult result) =>
        result is { Stage: CheckStage.Handshake } or { Stage: CheckStage.Certificate, Target: CheckResult.Certificate };

    // During a rollout, the servers may expect different names.
    private bool IsComparable(FleetData fleet, FleetNode node) =>
        fleet.Server(node).HasPublicAddress
        && fleet.NodeByRaftId(Raft.Id.Value) is { } self
        && fleet.DocumentOn(node.Name).Version == fleet.DocumentOn(self.Name).Version;

    [LoggerMessage(LogLevel.Warning, "At {Address}, the address of {Server}, {Who} answers.")]
    private partial void LogIdentified(string address, string server, string who);
}
