using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Replicas whose state machine differs from the majority's. Their logs are sound, so they vote and acknowledge, but they do not lead.
public sealed partial class RaftCore
{
    internal bool IsStateDiverged { get; private set; }

    /// <summary>The state came from a leader's snapshot, so its checksum is not independent evidence. The driver resets it.</summary>
    internal bool IsStateCopied { get; set; }

    /// <summary>Blocks new snapshot transfers, because the driver has not compared this node's state recently.</summary>
    internal bool HoldsSnapshots { get; set; }

    /// <summary>A member has waited because of <see cref="HoldsSnapshots"/>. The driver resets it.</summary>
    internal bool IsSnapshotHeld { get; set; }

    /// <summary>Records whether a member, which may be this node, has diverged. Only a leader keeps track of the others.</summary>
    internal void SetDiverged(NodeId member, bool isDiverged)
    {
        if (member == Id)
        {
            IsStateDiverged = isDiverged;
            if (isDiverged && TransferTarget.IsNone)
            {
                TransferLeadership(NodeId.None);
            }
        }
        else if (_progress.TryGetValue(member, out Progress? progress))
        {
            progress.IsDiverged = isDiverged;
        }
    }

    /// <summary>The diverged peers, in ascending order. Allocates nothing if there are none.</summary>
    internal NodeId[] FindDivergedPeers()
    {
        NodeId[] diverged = [];
        foreach (NodeId member in Configuration.MemberSpan)
        {
            diverged = IsDivergedPeer(member) ? [.. diverged, member] : diverged;
        }

        return diverged;
    }

    /// <remarks>The count is checked first because unoptimized code boxes the key of a lookup.</remarks>
    private bool IsDivergedPeer(NodeId peer) =>
        _progress.Count > 0 && _progress.TryGetValue(peer, out Progress? progress) && progress.IsDiverged;

    /// <summary>The permission lasts until the transfer begins, however long an export takes.</summary>
    private bool MayBeginSnapshot(Progress progress)
    {
        progress.MayGetSnapshot |= !HoldsSnapshots || progress.IsWitness;
        IsSnapshotHeld |= !progress.MayGetSnapshot;
        return progress.MayGetSnapshot;
    }

    /// <summary>Steps down if this node has diverged. A leader first gets one transfer attempt, which saves an election timeout.</summary>
    private void StepDownIfDiverged()
    {
        if (IsStateDiverged && Role != Role.Follower && TransferTarget.IsNone)
        {
            BecomeFollower(Term, NodeId.None);
        }
    }
}
