using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Quorums;
using Raft.Core.StateMachine;

namespace Raft.Core.Node;

/// <summary>
/// The time that a leader writes into commands: the latest that a majority of the voters' wall clocks has reached. Where that lies behind
/// the log, the log's time advances by the monotonic clock instead, a tenth slower, until they meet. Used by the node's loop only.
/// </summary>
/// <param name="core">The node's core.</param>
/// <param name="machine">The node's state machine.</param>
/// <param name="time">The node's clocks.</param>
/// <param name="reportLifetime">How long a peer's report of its clock counts.</param>
internal sealed class ClusterClock(RaftCore core, ITimedStateMachine machine, TimeProvider time, TimeSpan reportLifetime)
{
    private const double CatchUpRate = 0.9;

    private readonly Dictionary<NodeId, (ulong Clock, long At)> _reports = [];
    private readonly List<ulong> _clocks = [];
    private (ulong Time, long At) _floor = (0, time.GetTimestamp());

    private ulong WallClock => (ulong)Math.Max(1, time.GetUtcNow().ToUnixTimeMilliseconds());

    public Message Attach(in Message message) => CarriesClock(message) ? message with { WallClock = WallClock } : message;

    public void Observe(in Message message)
    {
        if (CarriesClock(message) && message.WallClock is > 0 and <= long.MaxValue && core.Configuration.IsVoter(message.From))
        {
            _reports[message.From] = (message.WallClock, time.GetTimestamp());
        }
    }

    public void Tick() => Floor(time.GetTimestamp());

    public ReadOnlyMemory<byte> Stamp(ReadOnlyMemory<byte> command)
    {
        long now = time.GetTimestamp();
        return machine.WithTime(command, Math.Max(MajorityTime(now), Floor(now)));
    }

    private static bool CarriesClock(in Message message) => message.Type is MessageType.HeartbeatResponse or MessageType.VoteResponse;

    /// <summary>With fewer clocks than a majority, the earliest of them.</summary>
    private ulong MajorityTime(long now)
    {
        _clocks.Clear();
        _clocks.Add(WallClock);
        foreach (NodeId voter in core.Configuration.VoterSpan)
        {
            if (_reports.TryGetValue(voter, out (ulong Clock, long At) report)
                && time.GetElapsedTime(report.At, now) is var age && age <= reportLifetime)
            {
                _clocks.Add(report.Clock + (ulong)age.TotalMilliseconds);
            }
        }

        _clocks.Sort();
        return _clocks[Math.Max(0, _clocks.Count - Math.Max(2, MajorityQuorum.Size(core.Configuration.Voters.Count)))];
    }

    private ulong Floor(long now)
    {
        ulong projected = _floor.Time + (ulong)(time.GetElapsedTime(_floor.At, now).TotalMilliseconds * CatchUpRate);
        ulong applied = machine.LogTime;
        if (applied > projected)
        {
            _floor = (applied, now);
        }

        return Math.Max(applied, projected);
    }
}
