using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// How far the members' state machines have come. Nothing that is safe depends on it: it tells who could serve at once if it led.
public sealed partial class RaftCore
{
    private ulong? _applied;
    private ulong _leaderCommit;

    /// <summary>
    /// Highest index that a leader has said is committed: at least <see cref="CommitIndex"/>, and more while this node does not hold, or can't verify, the entries
    /// up to there.
    /// </summary>
    public ulong LeaderCommitIndex => Math.Max(_leaderCommit, _log.CommitIndex);

    /// <summary>
    /// True on a leader when another voter, of which it still hears, has applied more than this node, or does not say how much it has: if this node's state machine
    /// hangs, that one may serve.
    /// </summary>
    public bool IsOutrun
    {
        get
        {
            foreach ((NodeId peer, Progress progress) in _progress)
            {
                if (progress.InSight && progress.Counts && IsEligible(peer) && !(progress.Applied <= _applied))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>
    /// This node's state machine has applied everything up to <paramref name="index"/>. The leader is told, and hands its leadership over to nobody who is behind. A
    /// driver that never calls it has its node taken for one that keeps up.
    /// </summary>
    public void OnApplied(ulong index) => _applied = index;

    /// <summary>What a member has said of how far it has applied; <c>null</c> when it says nothing, and on a node that does not lead.</summary>
    public ulong? AppliedBy(NodeId member) => _progress.TryGetValue(member, out Progress? progress) ? progress.Applied : null;

    private void HearOfCommitted(ulong index) => _leaderCommit = index <= MaxIndex ? Math.Max(_leaderCommit, index) : _leaderCommit;
}
