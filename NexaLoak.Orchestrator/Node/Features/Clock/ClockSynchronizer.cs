using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Clock;

/// <summary>Sets this node's <see cref="FleetClock"/> by the voters' clocks, and reports the skew of its system clock.</summary>
internal sealed partial class ClockSynchronizer(
    FleetClock clock,
    IVoterClocks voters,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    NodeDescription self,
    ILogger<ClockSynchronizer> logger
) : Controller(clock, logger)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    // Each reading costs a voter a TLS handshake, and there may be hundreds of exit nodes.
    private readonly TimeSpan _maxDelay = TimeSpan.FromMinutes(self.IsExit ? 5 : 1);

    private long? _systemMs;
    private long _jumpedAt;
    private long _readAt;
    private TimeSpan _delay;
    private long _skewMs;
    private long? _reportedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Tick);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        ReadSystemClock();
        if (Time.GetElapsedTime(_readAt) >= _delay)
        {
            ClockReading?[] readings = await voters.ReadAsync(cancellationToken);
            Synchronize([.. readings.OfType<ClockReading>()]);

            // A voter that has just started knows no other until it has replayed its log.
            bool isSettled = clock.Setting is { IsConfirmed: true } && _skewMs == 0;
            TimeSpan doubled = readings.Length == 0 ? Tick : (_delay * 2) + Tick;
            (_readAt, _delay) = (Time.GetTimestamp(), isSettled || doubled > _maxDelay ? _maxDelay : doubled);
        }

        Report();
    }

    // A jump makes the next reading due at once.
    private long ReadSystemClock()
    {
        long systemMs = clock.EpochOf(clock.SystemUnixMs);
        if (_systemMs is not { } before || Math.Abs(systemMs - before) > FleetClock.PrecisionMs)
        {
            (_jumpedAt, _delay) = (Time.GetTimestamp(), TimeSpan.Zero);
        }

        _systemMs = systemMs;
        return systemMs;
    }

    private void Synchronize(ClockReading[] readings)
    {
        NodeId[] members = CountedMembers();
        bool isVoter = !self.IsExit && members.Contains(raft.Id);
        long systemMs = ReadSystemClock();
        long beforeMs = clock.Setting?.EpochMs ?? systemMs;
        var vote = new ClockVote(clock.Setting, systemMs, readings, members.Length, isVoter) { SinceJump = Time.GetElapsedTime(_jumpedAt) };
        (clock.Setting, long skewMs) = vote.Decide();

        long stepMs = (clock.Setting?.EpochMs ?? systemMs) - beforeMs;
        if (Math.Abs(stepMs) > ClockVote.ToleranceMs)
        {
            LogStepped(stepMs / TimeSpan.MillisecondsPerSecond);
        }

        if (skewMs != 0 && Differ(skewMs, _skewMs))
        {
            LogSkewed(skewMs / TimeSpan.MillisecondsPerSecond);
        }

        _skewMs = skewMs;
    }

    // The standby's clock counts until it is known to be lost. Otherwise a voter that boots with a wrong clock would expire users.
    private NodeId[] CountedMembers()
    {
        (RaftStatus status, FleetData fleet) = (raft.Status, state.View.Fleet);
        bool isLost = status.IsReady && fleet.NodeByRaftId(fleet.Membership.Standby) is { } standby && fleet.Server(standby).IsLost;
        ClusterConfiguration members = status.Configuration;
        return members.Voters.Count == 1 && !isLost ? [.. members.Members] : [.. members.Voters];
    }

    private void Report()
    {
        FleetData fleet = state.View.Fleet;
        if (
            Differ(_skewMs, fleet.ClockSkews.GetValueOrDefault(self.Name)?.SkewMs ?? 0)
            && (_reportedAt is not { } last || Time.GetElapsedTime(last) >= ReportInterval)
            && raft.Status.IsReady
            && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportClock)
            && proposer.TryForward(new Command { ReportClock = new ReportClock { SkewMs = _skewMs } })
        )
        {
            _reportedAt = Time.GetTimestamp();
        }
    }

    private static bool Differ(long firstMs, long secondMs) => Math.Abs(firstMs - secondMs) > ClockVote.ToleranceMs;

    [LoggerMessage(LogLevel.Warning, "The system clock differs from the fleet's time by {Seconds:+0;-0} s.")]
    private partial void LogSkewed(long seconds);

    [LoggerMessage(LogLevel.Warning, "This node's time moves by {Seconds:+0;-0} s to follow the voters' clocks.")]
    private partial void LogStepped(long seconds);
}
