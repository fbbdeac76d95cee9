using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Quorums;

namespace Raft.Core.Consensus;

// Elections: Raft paper, section 5.2 and 5.4.1; pre-vote: thesis, section 9.6.
public sealed partial class RaftCore
{
    private readonly SortedDictionary<NodeId, bool> _votes = [];
    private readonly HashSet<NodeId> _putOff = [];

    // The last request for a pre-vote that came while there seemed to be a leader: the sender may have heard of its end sooner.
    private Message _early;
    private ulong _ownVoteWrite;
    private int _targetPriority = MaxPriority;
    private bool _retriedSoon;
    private bool _byTransfer;

    private const int MaxPriority = 100;
    private const int PriorityStep = 20;

    /// <summary>
    /// Starts an election now, or a pre-vote if that is enabled. Does nothing on a leader, on a node that is not eligible to lead, on a
    /// candidate whose own vote is not yet durable, or on a node that is still bound by a leader's lease
    /// (<see cref="RaftOptions.LeaseReads"/>).
    /// </summary>
    public void Campaign()
    {
        bool waitsForOwnVote = Role == Role.Candidate && !_votes.ContainsKey(Id);
        if (Role == Role.Leader || waitsForOwnVote || HasPromised || !MayCampaign)
        {
            return;
        }

        if (_options.PreVote)
        {
            BecomePreCandidate();
        }
        else
        {
            BecomeCandidate();
        }
    }

    /// <summary>
    /// Forgets the current leader, so that this node can vote for another candidate at once. Use it when an operator or a failure detector
    /// knows of a failure before the election timeout. The node follows the leader again on its next message. Pending reads fail.
    /// </summary>
    /// <returns>
    /// False if there is no leader to forget, or if <see cref="RaftOptions.LeaseReads"/> is enabled, because the leader's lease then
    /// depends on this node.
    /// </returns>
    public bool ForgetLeader()
    {
        if (Role != Role.Follower || Leader.IsNone || _options.LeaseReads)
        {
            return false;
        }

        ChangeLeader(NodeId.None);
        return true;
    }

    private void TickFollower()
    {
        TickReads();

        // The count is checked first because unoptimized code boxes the key of a lookup, and an idle follower must not allocate.
        if (_timer.HasExpired)
        {
            EndWait();
        }
        else if (_votes.Count > 0 && _timer.Elapsed % _options.HeartbeatTicks == 0 && _votes.ContainsKey(Id))
        {
            AskElectors();
        }
    }

    /// <summary>
    /// Handles the election timeout of a non-leader. A node with a lower priority waits a little longer for each priority step above it. A
    /// node that may not campaign only forgets the leader, so that reads do not wait for it.
    /// </summary>
    private void EndWait()
    {
        if (MayCampaign && _options.Priority >= _targetPriority)
        {
            Campaign();
        }
        else if (MayCampaign && _options.Priority > 0)
        {
            _targetPriority -= PriorityStep;
            _timer.Extend();
        }
        else if (Role != Role.Follower)
        {
            BecomeFollower(Term, NodeId.None);
        }
        else
        {
            ChangeLeader(NodeId.None);
            WatchMembership();
        }
    }

    /// <summary>Records contact with a leader: starts the lease promise, and resets the target priority.</summary>
    private void NoteContact()
    {
        _heardAt = _now ?? 0;
        _retriedSoon = false;
        if (_targetPriority < MaxPriority)
        {
            _targetPriority = MaxPriority;
            _timer.Redraw();
        }
    }

    private void BecomePreCandidate()
    {
        LeaveRole();
        Role = Role.PreCandidate;
        Leader = NodeId.None;
        _timer.Redraw();
        _votes[Id] = true;
        EvaluateVotes();
        if (Role == Role.PreCandidate)
        {
            AskElectors();
        }
    }

    private void BecomeCandidate(bool byTransfer = false)
    {
        LeaveRole();
        EnterTerm(Term + 1);
        Role = Role.Candidate;
        Leader = NodeId.None;
        VotedFor = Id;
        _ownVoteWrite = _lastSequence + 1;
        _timer.Redraw();
        _trace?.OnEvent(this, RaftTraceEvent.BecomeCandidate);
        _trace?.OnSend(this, OwnVote);
        _byTransfer = byTransfer;
        AskElectors();
    }

    /// <summary>
    /// Counts a candidate's own vote once it is durable, like any other vote. Otherwise a sole voter could lead and replicate to learners
    /// in a term that it forgets in a crash, and then lead that term again with different entries.
    /// </summary>
    private void CountOwnVote()
    {
        if (Role == Role.Candidate && _persistedSequence >= _ownVoteWrite && _votes.TryAdd(Id, true))
        {
            _trace?.OnReceive(this, OwnVote);
            EvaluateVotes();
        }
    }

    /// <summary>
    /// Requests votes at the start of a campaign, and again at each heartbeat interval until there is a response (Raft paper, section 5.1).
    /// A request may be lost, and a pre-vote request may arrive before its receiver's election timeout.
    /// </summary>
    private void AskElectors()
    {
        if (Role == Role.PreCandidate)
        {
            AskForVotes(MessageType.PreVoteRequest, Term + 1);
        }
        else
        {
            AskForVotes(MessageType.VoteRequest, Term, _byTransfer);
        }
    }

    private void AskForVotes(MessageType type, ulong term, bool byTransfer = false)
    {
        foreach (NodeId voter in Configuration.MemberSpan)
        {
            if (voter != Id && Configuration.IsVoter(voter) && !_votes.ContainsKey(voter))
            {
                AskForVote(voter, type, term, byTransfer);
            }
        }
    }

    private void AskForVote(NodeId voter, MessageType type, ulong term, bool byTransfer = false)
        => SendPromise(new Message
        {
            Type = type,
            From = Id,
            To = voter,
            Term = term,
            LogIndex = _log.LastId.Index,
            LogTerm = _log.LastId.Term,
            LeadershipTransfer = byTransfer,
        });

    /// <summary>
    /// Grants at most one vote per term, and only to a candidate whose log is at least as up to date as this node's (Raft paper, section
    /// 5.4.1). Only a granted real vote restarts the election timer. A pre-vote is not binding, so it is not recorded.
    /// </summary>
    private void AnswerVoteRequest(in Message message)
    {
        if (HasPromised && !message.LeadershipTransfer)
        {
            TellIfRemoved(message);
            return;
        }

        bool isPreVote = message.Type == MessageType.PreVoteRequest;
        if (isPreVote && PutsOff(message))
        {
            return;
        }

        bool isFree = VotedFor == message.From
            || (VotedFor.IsNone && Leader.IsNone)
            || (isPreVote && message.Term > Term);
        bool granted = isFree && !IsRejoining && message.LogTerm >= MinLogTerm
            && new LogId(message.LogTerm, message.LogIndex) >= _log.LastId;
        if (granted && !isPreVote)
        {
            VotedFor = message.From;
            _timer.Restart();
        }

        AnswerVote(message, granted);
    }

    /// <summary>
    /// Breaks a tie between simultaneous pre-candidates with equal logs, which would split the vote if each granted the other's pre-vote.
    /// The lower ID goes first: it ignores the other's first request.
    /// </summary>
    private bool PutsOff(in Message request)
        => Role == Role.PreCandidate && Id < request.From && request.Term == Term + 1 && Configuration.IsVoter(request.From)
            && new LogId(request.LogTerm, request.LogIndex) == _log.LastId && _putOff.Add(request.From);

    private void AnswerVote(in Message request, bool granted)
        => SendPromise(new Message
        {
            Type = request.Type == MessageType.PreVoteRequest ? MessageType.PreVoteResponse : MessageType.VoteResponse,
            From = Id,
            To = request.From,
            Term = granted ? request.Term : Term,
            LogTerm = granted ? 0 : request.Term,
            Reject = !granted,
            LogIndex = granted ? 0 : RemovalKnownOf(request.From),
            Chunk = granted ? null : MembersFor(request.From),
        });

    /// <summary>
    /// Counts a vote of the current campaign. A rejection of an earlier campaign may carry this campaign's term, which is only its sender's
    /// current term, and is ignored.
    /// </summary>
    private void CountVote(in Message message)
    {
        bool isPreVote = message.Type == MessageType.PreVoteResponse;
        ulong campaign = isPreVote ? Term + 1 : Term;
        ulong answered = message.Reject ? message.LogTerm : message.Term;
        bool isCurrent = answered == campaign && Role == (isPreVote ? Role.PreCandidate : Role.Candidate);
        bool counts = _rules.IsElector(Configuration, message.From) && !_suspended.Contains(message.From);
        if (isCurrent && counts && _votes.TryAdd(message.From, !message.Reject))
        {
            EvaluateVotes();
        }
    }

    /// <summary>Changes the role if the votes so far decide the election.</summary>
    private void EvaluateVotes()
    {
        switch (_rules.Tally(Configuration, _votes))
        {
            case VoteResult.Won when Role == Role.PreCandidate:
                BecomeCandidate();
                break;
            case VoteResult.Won:
                BecomeLeader();
                break;
            case VoteResult.Lost:
                BecomeFollower(Term, NodeId.None);
                RetrySoonOnce();
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Retries once, early and in priority order, because members that waited for the same failed high-priority node may split the vote. If
    /// equal priorities make that fail too, the usual randomized timeout decides.
    /// </summary>
    private void RetrySoonOnce()
    {
        if (_options.Priority < MaxPriority && !_retriedSoon)
        {
            _retriedSoon = true;
            int slot = Math.Max(1, _options.ElectionTicks / 10);
            _timer.WaitFor(1 + ((MaxPriority - _options.Priority) / PriorityStep * slot));
        }
    }

    private void BecomeLeader()
    {
        LeaveRole();
        Role = Role.Leader;
        Leader = Id;
        _timer.Redraw();
        _heartbeatElapsed = 0;
        _uncommittedBytes = 0;
        StartMembers();
        _trace?.OnEvent(this, RaftTraceEvent.BecomeLeader);
        AppendNoOp();
    }
}
