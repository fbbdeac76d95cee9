using Raft.Core.Membership;

namespace Raft.Core.Consensus;

// Keeping out of leadership for a reason that only the driver sees.
public sealed partial class RaftCore
{
    /// <summary>True while this node neither leads nor campaigns because of <see cref="Withdraw"/>.</summary>
    public bool IsWithdrawn { get; private set; }

    /// <summary>
    /// Stops leading or campaigning until <see cref="Return"/> is called. A leader becomes a follower in the same term, as when it loses
    /// its quorum (thesis, section 6.2). Use it when the disk is stalled: heartbeats need no disk, so the node would otherwise remain the
    /// leader. The node still votes and acknowledges entries.
    /// </summary>
    public void Withdraw()
    {
        IsWithdrawn = true;
        if (Role != Role.Follower)
        {
            BecomeFollower(Term, NodeId.None);
        }
    }

    /// <summary>Ends a <see cref="Withdraw"/>, so that this node can campaign again.</summary>
    public void Return() => IsWithdrawn = false;
}
