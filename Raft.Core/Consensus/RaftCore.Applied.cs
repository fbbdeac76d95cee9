using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// How far the members' state machines have come. Nothing that is safe depends on it: it tells who could serve at once if it led.
public sealed partial class RaftCore
{
    private ulong? _applied;
    private ulong _leaderCommit;

    /// <summary>
    /// The highest commit index that a leader has reported. It is at least <see cref="CommitIndex"/>, and higher while this node lacks, or
    /// cannot verify, the entries up to that index.
    /// </summary>
    public ulong LeaderCommitIndex => Math.Max(_leaderCommit, _log.CommitIndex);

    /// <summary>
    /// True on a leader if another responsive voter has applied more than this node, or does not report its applied index. That voter may
    /// be able to serve if this node's state machine is stalled.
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
    /// Reports that this node's state machine has applied everything up to <paramref name="index"/>. The index is sent to the leader, which
    /// does not transfer leadership to a lagging member. If the driver never calls this, the node is assumed to keep up.
    /// </summary>
    public void OnApplied(ulong index) => _applied = index;

    /// <summary>The applied index that a member has reported; <c>null</c> if it reports none, or if this node is not the leader.</summary>
    public ulong? AppliedBy(NodeId member) => _progress.TryGetValue(member, out Progress? progress) ? progress.Applied : null;

    private void HearOfCommitted(ulong index) => _leaderCommit = index <= MaxIndex ? Math.Max(_leaderCommit, index) : _leaderCommit;
}
