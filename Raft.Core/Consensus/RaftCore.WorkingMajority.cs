using Raft.Core.Membership;
using Raft.Core.Quorums;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// A joint configuration is in force as soon as it is appended, and only a majority of its new voters can end it. So a leader changes the
// voters only if that majority works. Leaving needs no such rule: the new voters have just committed the joint configuration.
public sealed partial class RaftCore
{
    // Nodes that are no members and were asked whether they run, with the leader's last index when they answered.
    private readonly Dictionary<NodeId, ulong> _strangers = [];

    /// <summary>Checks whether a non-member is running, with a pre-vote request, which changes nothing on that node.</summary>
    internal void AskStranger(NodeId node)
    {
        _strangers.TryAdd(node, 0);
        AskForVote(node, MessageType.PreVoteRequest, Term + 1);
    }

    /// <summary>On a leader, why a new voter cannot be relied on; <c>null</c> if it is healthy.</summary>
    /// <param name="voter">The node.</param>
    /// <param name="marker">An entry that it must have stored. Without one, it may lag as much as a learner that is being promoted.</param>
    internal string? WhyNotWorking(NodeId voter, ulong? marker)
    {
        ulong needed = marker ?? (_log.CommitIndex - Math.Min(_options.PromotionLag, _log.CommitIndex - 1));
        if (voter == Id)
        {
            return _log.StableIndex < needed ? "waits for its disk" : null;
        }

        if (!Configuration.Contains(voter))
        {
            return _strangers.GetValueOrDefault(voter) >= needed ? null : "does not respond";
        }

        Progress progress = _progress[voter];
        return !progress.Counts ? "lost data and is not readmitted yet"
            : progress.IsDiverged ? "has diverged and must be rebuilt"
            : !IsResponsive(progress) ? "does not respond"
            : progress.Match < needed ? "has not caught up"
            : null;
    }

    private void HearFromStranger(NodeId node)
    {
        if (_strangers.ContainsKey(node))
        {
            _strangers[node] = _log.LastIndex;
        }
    }

    /// <summary>A new address applies at once, so it can also cost the outgoing voters their majority. A sole voter needs none.</summary>
    private bool HasWorkingMajority(ClusterConfiguration next, ulong? marker, IReadOnlyCollection<NodeId> unreached)
    {
        if (!next.IsJoint && (unreached.Count == 0 || next.Voters.Count == 1))
        {
            return true;
        }

        bool hasSuccessor = marker is null || HasPossibleLeader(next, Working(next.Voters), marker);
        return hasSuccessor && Works(next.Voters) && (!next.VotersOutgoing.Any(unreached.Contains) || Works(next.VotersOutgoing));

        NodeId[] Working(IReadOnlyList<NodeId> voters) => [.. voters.Except(unreached).Where(id => WhyNotWorking(id, marker) is null)];

        // Witnesses alone commit nothing, so the majority must include a voter that stores commands.
        bool Works(IReadOnlyList<NodeId> voters)
        {
            NodeId[] working = Working(voters);
            bool trustsStrangers = marker is null && !voters.Except(working).Any(Configuration.Contains);
            return trustsStrangers || (working.Length >= MajorityQuorum.Size(voters.Count) && !working.All(next.IsWitness));
        }
    }
}
