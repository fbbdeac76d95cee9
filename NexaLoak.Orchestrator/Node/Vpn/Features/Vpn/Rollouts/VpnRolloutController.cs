using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>
/// Proposes what <see cref="VpnRolloutPlanner"/> decides. Timeouts use this leader's monotonic clock, so they restart with a new leader.
/// </summary>
internal sealed partial class VpnRolloutController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<VpnRolloutController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, long> _phaseBegan = [];
    private ulong _number;

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.VpnRollout, Interval).WhenAgreed(state, Command.KindOneofCase.StepVpnRollout);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (VpnRolloutPlanner.Next(fleet, server => AgeOf(fleet.VpnRollout, server), proposer.NowUnixMs) is not { } step)
        {
            return;
        }

        await proposer.ProposeAsync(new Command { StepVpnRollout = step }, term, lost).ConfigureAwait(false);
        string change = VpnRevisions.DescribeCandidate(step.Action is VpnRolloutAction.Begin ? state.View.Fleet : fleet);
        LogLevel level = step.Cause.Length > 0 ? LogLevel.Warning : LogLevel.Information;
        string action = $"{step.Action} {(step.Cause.Length > 0 ? $"({step.Cause})" : string.Join(", ", step.Servers))}".TrimEnd();
        LogStep(level, change, action);
    }

    /// <inheritdoc/>
    protected override void OnLost(ulong term) => Volatile.Write(ref _number, 0);

    private TimeSpan AgeOf(VpnRollout rollout, string server)
    {
        if (Interlocked.Exchange(ref _number, rollout.Number) != rollout.Number)
        {
            _phaseBegan.Clear();
        }

        string key = $"{server} {(int)rollout.Steps[server].Phase}";
        _phaseBegan.TryAdd(key, Time.GetTimestamp());
        return Time.GetElapsedTime(_phaseBegan[key]);
    }

    [LoggerMessage("Rollout of {Change}: {Step}")]
    private partial void LogStep(LogLevel level, string change, string step);
}
