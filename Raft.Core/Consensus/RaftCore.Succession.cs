using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Fast elections: when a leader's process has ended, its followers campaign in turn instead of waiting for the election timeout.
public sealed partial class RaftCore
{
    // Ticks that a follower leaves to each one before it: the first asks again after one of them.
    private const int TicksPerTurn = 2;

    private (ulong Term, ulong Rank) _successorRank;

    /// <summary>
    /// Reports that a node's process has ended, because connections to its address are refused. Its followers then skip the election
    /// timeout and campaign in turn: by <see cref="RaftOptions.Priority"/>, then starting with the next higher ID. A false report is
    /// harmless, because a voter that still hears from the leader rejects the pre-vote; without <see cref="RaftOptions.PreVote"/>, no early
    /// election starts. With <see cref="RaftOptions.LeaseReads"/>, followers first wait for the leader's lease to expire.
    /// </summary>
    /// <param name="node">The node; <see cref="NodeId.None"/> at startup, when there is no leader to wait for.</param>
    public void OnGone(NodeId node)
    {
        if (_progress.TryGetValue(node, out Progress? progress))
        {
            progress.OnGone();
        }

        if (Role != Role.Follower || Leader != node || !_options.PreVote)
        {
            return;
        }

        int wait = TakeTurnAfter(node) * TicksPerTurn;
        if (_options.LeaseReads)
        {
            _timer.Timeout = Math.Min(_timer.Timeout, _options.ElectionTicks + wait);
            return;
        }

        ChangeLeader(NodeId.None);
        _timer.WaitFor(wait);
        if (wait == 0)
        {
            EndWait();
        }
        else if (_early.Term == Term + 1 && new LogId(_early.LogTerm, _early.LogIndex) >= _log.LastId)
        {
            // The request may be old, and its refusal would count in the sender's next campaign.
            AnswerVoteRequest(_early);
        }
    }

    /// <summary>On a leader, the priority that a peer reported last.</summary>
    internal int PriorityOf(NodeId peer)
        => MaxPriority - (_progress.TryGetValue(peer, out Progress? progress) ? (int)Math.Min(progress.PriorityDeficit, MaxPriority) : 0);

    /// <summary>How many others campaign before this node.</summary>
    private int TakeTurnAfter(NodeId leader)
    {
        if (!leader.IsNone && _successorRank.Term == Term && _successorRank.Rank > 0 && _options.Priority > 0)
        {
            // The rank includes the priority, so the node need not wait for higher ones again.
            _targetPriority = Math.Min(_targetPriority, _options.Priority);
            return (int)Math.Min(_successorRank.Rank - 1, (ulong)Configuration.Voters.Count);
        }

        // The previous leader may still lead, and gets time to send a heartbeat.
        int grace = leader.IsNone && Term > 0 ? 1 : 0;

        // The others' priorities are unknown here: any of them may have the highest.
        return grace + (_options.Priority < MaxPriority ? Configuration.Voters.Count - 1 : PlaceAfter(leader, Id));
    }

    /// <summary>A member's position in the ring of IDs that starts after the leader, rotated for this group.</summary>
    private int PlaceAfter(NodeId leader, NodeId member)
    {
        int place = 0;
        int candidates = 0;
        foreach (NodeId other in Configuration.VoterSpan)
        {
            bool isBetween = leader < member ? leader < other && other < member : leader < other || other < member;
            place += isBetween && IsEligible(other) ? 1 : 0;
            candidates += other != leader && IsEligible(other) ? 1 : 0;
        }

        ulong rotation = _options.ElectionRotation;
        return rotation == 0 || candidates == 0 ? place : (place + (int)(rotation % (ulong)candidates)) % candidates;
    }

    /// <summary>Only the leader knows all priorities, so it ranks its successors. 0 where all have the highest priority.</summary>
    private ulong SuccessorRankOf(NodeId peer, Progress progress)
    {
        bool hasPriorities = false;
        for (int i = 0; i < _progress.Count; i++)
        {
            hasPriorities |= _progress.GetValueAtIndex(i).PriorityDeficit > 0;
        }

        if (!hasPriorities || !IsEligible(peer))
        {
            return 0;
        }

        (ulong, int) own = (progress.PriorityDeficit, PlaceAfter(Id, peer));
        ulong rank = 1;
        foreach (NodeId other in Configuration.VoterSpan)
        {
            bool isRival = IsEligible(other) && Counted(other) is { InSight: true } rival
                && (rival.PriorityDeficit, PlaceAfter(Id, other)).CompareTo(own) < 0;
            rank += isRival ? 1u : 0;
        }

        return rank;
    }
}
