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
/// <param name="reportLifetime">How long a peer's report of its clock counts towards a majority.</param>
internal sealed class ClusterClock(RaftCore core, ITimedStateMachine machine, TimeProvider time, TimeSpan reportLifetime)
{
    private const double CatchUpRate = 0.9;

    private readonly Dictionary<NodeId, (ulong Clock, long At)> _reports = [];
    private readonly List<ulong> _clocks = [];
    private (ulong Time, long At) _floor = (0, time.GetTimestamp());

    public static bool CarriesClock(in Message message) => message.Type is MessageType.HeartbeatResponse or MessageType.VoteResponse;

    public static ulong WallClock(TimeProvider time) => (ulong)Math.Max(1, time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Learners' clocks are kept too, so that they are known from the moment of a promotion.</summary>
    public void Observe(in Message message)
    {
        if (CarriesClock(message) && message.WallClock is > 0 and <= long.MaxValue && core.Configuration.Contains(message.From))
        {
            _reports[message.From] = (message.WallClock, time.GetTimestamp());
            ForgetFormerMembers();
        }
    }

    public void Tick() => Floor(time.GetTimestamp());

    public ReadOnlyMemory<byte> Stamp(ReadOnlyMemory<byte> command)
    {
        long now = time.GetTimestamp();
        return machine.WithTime(command, Math.Max(ClusterTime(now), Floor(now)));
    }

    /// <summary>Runs only after a member's report, so that a leader which has had another clock is never left with its own alone.</summary>
    private void ForgetFormerMembers()
    {
        foreach (NodeId peer in _reports.Keys)
        {
            if (!core.Configuration.Contains(peer))
            {
                _reports.Remove(peer);
            }
        }
    }

    /// <summary>A joint configuration needs a majority of each half. Without one, the earliest known clock counts.</summary>
    private ulong ClusterTime(long now)
    {
        ulong own = WallClock(time);
        ClusterConfiguration configuration = core.Configuration;
        ulong? incoming = MajorityTime(configuration.VoterSpan, own, now);
        ulong? outgoing = configuration.IsJoint ? MajorityTime(configuration.OutgoingSpan, own, now) : incoming;
        return incoming is { } first && outgoing is { } second ? Math.Min(first, second) : EarliestTime(own, now);
    }

    private ulong? MajorityTime(ReadOnlySpan<NodeId> voters, ulong own, long now)
    {
        _clocks.Clear();
        foreach (NodeId voter in voters)
        {
            if (voter == core.Id)
            {
                _clocks.Add(own);
            }
            else if (_reports.TryGetValue(voter, out (ulong Clock, long At) report)
                && time.GetElapsedTime(report.At, now) is var age && age <= reportLifetime)
            {
                _clocks.Add(report.Clock + (ulong)age.TotalMilliseconds);
            }
        }

        _clocks.Sort();
        int majority = MajorityQuorum.Size(voters.Length);
        return _clocks.Count >= majority ? _clocks[^majority] : null;
    }

    /// <summary>Reports of any age count: they can only hold the time back, and the leader has some from its votes.</summary>
    private ulong EarliestTime(ulong own, long now)
    {
        ulong earliest = own;
        foreach ((ulong clock, long at) in _reports.Values)
        {
            earliest = Math.Min(earliest, clock + (ulong)time.GetElapsedTime(at, now).TotalMilliseconds);
        }

        return earliest;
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
