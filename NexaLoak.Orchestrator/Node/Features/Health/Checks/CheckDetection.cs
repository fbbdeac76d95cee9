using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Replicates each fault that has lasted, and clears it when it ends. <see cref="ServiceDetection"/> acts on it.</summary>
internal sealed partial class CheckDetection(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    CheckOptions options,
    TimeProvider time,
    ILogger<CheckDetection> logger,
    OfferedPaths? paths = null
) : LeaderController(raft, time, logger)
{
    // How many passes a voter's log may be behind before its reports count as outdated.
    private const int PassesBehind = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Queue<FleetView> _views = new();
    private UpdateLag _lag = new(time);
    private FailureClock _failing = NewClock(options, time);
    private FailureClock _failingElsewhere = NewClock(options, time);
    private ulong _term;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.JudgeChecks);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (term != _term)
        {
            (_lag, _term) = (new UpdateLag(Time), term);
            (_failing, _failingElsewhere) = (NewClock(options, Time), NewClock(options, Time));
            _views.Clear();
        }

        FleetView view = state.View;
        FleetData fleet = view.Fleet;
        FleetData previous = _views.LastOrDefault()?.Fleet ?? fleet;
        _views.Enqueue(view);
        FleetView earlier = _views.Count > PassesBehind ? _views.Dequeue() : _views.Peek();
        HashSet<FleetNode> current = Current(fleet, earlier.AppliedIndex);
        IReadOnlyDictionary<string, CheckFault> lagging = _lag.Observe(fleet, earlier.Fleet, current);
        foreach (FleetNode node in fleet.Nodes.Values)
        {
            CheckFault? known = fleet.ChecksOf(node.Name).Fault;
            CheckFault? failed = CheckJudge.Judge(fleet, node, current, proposer.NowUnixMs, out bool hasEvidence);
            failed = UpdateLag.IsLag(failed) ? null : failed;
            if (paths is not null && !fleet.PathsOf(node.Name).ClosedPorts.IsEmpty)
            {
                failed ??= ClosedPaths.FaultOf(fleet, node, paths.All(fleet));
            }

            // A failure that all servers shared has no verdict yet. The restart that repairs it must not complete the confirmation.
            if (HasEndedLastingFailure(previous.ChecksOf(node.Name), fleet.ChecksOf(node.Name)))
            {
                _failing.Observe(node.Name, isFailing: false);
            }

            // A round that falls into a restart of the engine may fail at any stage, so another stage needs its own confirmation.
            bool isOtherStage = failed is not null && known is not null && failed.Stage != known.Stage;
            bool hasLasted = HasLasted(_failing, node, hasEvidence, failed is not null);
            bool hasMoved = HasLasted(_failingElsewhere, node, hasEvidence, isOtherStage);
            failed = isOtherStage && !hasMoved ? known : failed;
            CheckFault? fault = failed is not null && (hasLasted || known is not null) ? failed : lagging.GetValueOrDefault(node.Name);
            if (fault != known && node.Health != NodeHealth.Crashed)
            {
                var verdict = new JudgeChecks
                {
                    Name = node.Name,
                    Stage = fault?.Stage ?? CheckStage.None,
                    Detail = fault?.Detail ?? "",
                };
                await proposer.ProposeAsync(new Command { JudgeChecks = verdict }, term, lost);
                LogJudged(node.Name, fault?.ToString() ?? "no fault");
            }
        }
    }

    private static FailureClock NewClock(CheckOptions checks, TimeProvider clock) => new(2 * checks.Confirmation, clock);

    private bool HasLasted(FailureClock clock, FleetNode node, bool hasEvidence, bool isFailing)
    {
        if (!hasEvidence)
        {
            clock.Pause(node.Name);
        }

        return hasEvidence && clock.Observe(node.Name, isFailing) >= options.Confirmation;
    }

    private bool HasEndedLastingFailure(ServerChecks before, ServerChecks now) =>
        before.Results.Any(failure =>
            failure.IsFailure
            && CheckFindings.HasLasted(failure, proposer.NowUnixMs)
            && !now.Results.Any(result => result.IsFailure && result.IsSameCheck(failure))
        );

    // A voter that is heard but receives nothing knows no leader to report to.
    private HashSet<FleetNode> Current(FleetData fleet, ulong oldest)
    {
        HashSet<ulong> behind = [.. Raft.Status.Peers.Where(peer => (peer.Applied ?? peer.Match) < oldest).Select(peer => peer.Id.Value)];
        return [.. fleet.Nodes.Values.Where(node => node.Control == ControlState.Reachable && !behind.Contains(node.RaftId))];
    }

    [LoggerMessage(LogLevel.Information, "Checks of {Name}: {Verdict}.")]
    private partial void LogJudged(string name, string verdict);
}
