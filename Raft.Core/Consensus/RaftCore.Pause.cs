using Raft.Core.Membership;
using Raft.Core.Quorums;

namespace Raft.Core.Consensus;

// A core whose driver stood still, with its process or its machine.
public sealed partial class RaftCore
{
    /// <summary>
    /// Reports that the machine was suspended, with no tick for at least an election timeout of real time. Call it before any other input.
    /// A leader steps down, as when it loses its quorum, because its followers may have elected another; so does a candidate. A follower
    /// could not receive messages either, so it restarts its election timer.
    /// </summary>
    public void OnPause()
    {
        if (Role == Role.Follower)
        {
            _timer.Restart();
        }
        else if (DependsOnOthers(Configuration, Id, _options))
        {
            BecomeFollower(Term, NodeId.None);
        }
    }

    /// <summary>True if a leader can be deposed without knowing it, and so must step down when it loses contact with the others.</summary>
    internal static bool DependsOnOthers(ClusterConfiguration configuration, NodeId leader, RaftOptions options)
        => options.CheckQuorum && JointQuorum.Tally(configuration, static (self, id) => id == self, leader) != VoteResult.Won;
}
