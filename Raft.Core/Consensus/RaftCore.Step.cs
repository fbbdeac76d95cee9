using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Consensus;

// What happens on the arrival of a message.
public sealed partial class RaftCore
{
    /// <summary>
    /// The highest valid term. A message with a higher term is treated as corrupt, because it could exhaust the range of terms.
    /// </summary>
    public const ulong MaxTerm = ulong.MaxValue >> 1;

    /// <summary>
    /// The number of messages ignored because they came from a second leader in one term. They indicate a peer that is faulty or has lost
    /// its stored state.
    /// </summary>
    public long SecondLeaderMessages { get; private set; }

    /// <summary>
    /// Processes a message from another member. A message that is malformed, stale or addressed to another node changes nothing.
    /// </summary>
    public void Step(in Message message)
    {
        if (!IsWellFormed(message))
        {
            return;
        }

        _trace?.OnReceive(this, message);
        if (message.Type == MessageType.ForwardedProposal)
        {
            AppendForwarded(message.Entries.Span);
            return;
        }

        HearOfRemoval(message);
        if (message.Term > Term && !FollowHigherTerm(message))
        {
            return;
        }

        if (message.Term < Term)
        {
            TeachTerm(message);
            return;
        }

        switch (message.Type)
        {
            case MessageType.PreVoteRequest:
            case MessageType.VoteRequest:
                AnswerVoteRequest(message);
                break;
            case MessageType.PreVoteResponse:
            case MessageType.VoteResponse:
                CountVote(message);
                break;
            case MessageType.AppendRequest when HearFromLeader(message.From):
                AnswerAppend(message);
                break;
            case MessageType.HeartbeatRequest when HearFromLeader(message.From):
                AnswerHeartbeat(message);
                break;
            case MessageType.SnapshotChunk when HearFromLeader(message.From):
                TakeChunk(message);
                break;
            case MessageType.TimeoutNowRequest:
                AnswerTimeoutNow(message);
                break;
            case MessageType.AppendResponse:
                HandleAppendResponse(message);
                break;
            case MessageType.HeartbeatResponse:
                HandleHeartbeatResponse(message);
                break;
            case MessageType.SnapshotResponse:
                HandleSnapshotResponse(message);
                break;
            case MessageType.ReadIndexRequest when !message.LinkTarget.IsNone:
                RelayLinkTest(message);
                break;
            case MessageType.ReadIndexResponse when message.Reject && message.From != Leader:
                OnLinkTested(message);
                break;
            case MessageType.ReadIndexRequest:
                AnswerReadIndexRequest(message);
                break;
            case MessageType.ReadIndexResponse:
                HandleReadIndexResponse(message);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Makes this node a follower in the message's higher term, except for pre-votes, which raise no term, and under leader stickiness.
    /// Returns false if the message needs no further processing. A pre-vote request or grant is handled despite its term.
    /// </summary>
    private bool FollowHigherTerm(in Message message)
    {
        switch (message.Type)
        {
            case MessageType.PreVoteRequest:
                if (IsLeaderSticky)
                {
                    _early = message;
                    TellIfRemoved(message);
                }
                else
                {
                    AnswerVoteRequest(message);
                }

                return false;
            case MessageType.PreVoteResponse when !message.Reject:
                HearFromStranger(message.From);
                CountVote(message);
                return false;
            case MessageType.VoteRequest when IsLeaderSticky && !message.LeadershipTransfer:
                TellIfRemoved(message);
                return false;
            case MessageType.AppendRequest or MessageType.HeartbeatRequest or MessageType.SnapshotChunk or MessageType.TimeoutNowRequest:
                BecomeFollower(message.Term, message.From);
                return true;
            default:
                BecomeFollower(message.Term, NodeId.None);
                return true;
        }
    }

    /// <summary>
    /// Whether this node ignores elections because it hears from a leader (thesis, section 4.2.3), so that a partitioned node cannot
    /// disrupt the cluster.
    /// </summary>
    private bool IsLeaderSticky => HasPromised || (_options.CheckQuorum && !Leader.IsNone && _timer.IsWithinLease);

    /// <summary>
    /// Responds to a message of a lower term with the current term. A stale leader then steps down, and a rejected candidate learns which
    /// term it must exceed. Without this, pre-vote and check-quorum can leave a cluster without a leader.
    /// </summary>
    private void TeachTerm(in Message message)
    {
        MessageType? answer = message.Type switch
        {
            MessageType.AppendRequest => MessageType.AppendResponse,
            MessageType.HeartbeatRequest => MessageType.HeartbeatResponse,
            MessageType.VoteRequest => MessageType.VoteResponse,
            MessageType.PreVoteRequest => MessageType.PreVoteResponse,
            MessageType.SnapshotChunk => MessageType.SnapshotResponse,
            MessageType.ReadIndexRequest => MessageType.ReadIndexResponse,
            _ => null,
        };
        if (answer is { } type)
        {
            bool isVote = type is MessageType.VoteResponse or MessageType.PreVoteResponse;
            SendPromise(new Message
            {
                Type = type,
                From = Id,
                To = message.From,
                Term = Term,
                Reject = true,
                LogTerm = isVote ? message.Term : 0,
                LogIndex = isVote ? RemovalKnownOf(message.From) : 0,
                Chunk = isVote ? MembersFor(message.From) : null,
            });
        }
    }

    /// <summary>
    /// Follows the leader of this term. Returns false for a second leader, whose message is ignored, so that a peer that is faulty or has
    /// lost its stored state cannot stop this node.
    /// </summary>
    private bool HearFromLeader(NodeId leader)
    {
        if (Role == Role.Leader || (!Leader.IsNone && Leader != leader))
        {
            SecondLeaderMessages++;
            return false;
        }

        if (Role != Role.Follower)
        {
            BecomeFollower(Term, leader);
        }

        Leader = leader;
        HearOfMembership();
        _timer.Restart();
        NoteContact();
        return true;
    }

    private bool IsWellFormed(in Message message)
    {
        bool isKnown = message.Type is > MessageType.None and <= MessageType.ReadIndexResponse;
        bool addressed = message.To == Id && message.From != Id && !message.From.IsNone;
        bool hasTerm = message.Type == MessageType.ForwardedProposal ? message.Term == 0 : message.Term is > 0 and <= MaxTerm;
        return isKnown && addressed && hasTerm && message.LogIndex <= MaxIndex && HasPlausibleEntries(message)
            && (message.Type != MessageType.SnapshotChunk || IsPlausible(message.Chunk, message.Term));
    }

    private static bool HasPlausibleEntries(in Message message)
    {
        if (message.Type == MessageType.ForwardedProposal || message.Entries.IsEmpty)
        {
            return true;
        }

        var previous = new LogId(message.LogTerm, message.LogIndex);
        foreach (ref readonly Entry entry in message.Entries.Span)
        {
            if (entry.Index != previous.Index + 1 || entry.Index > MaxIndex || entry.Term < previous.Term || entry.Term > message.Term || entry.Term == 0)
            {
                return false;
            }

            if (entry.Type == EntryType.Configuration && !ConfigurationCodec.IsValid(entry.Payload.Span))
            {
                return false;
            }

            previous = entry.Id;
        }

        return true;
    }

    private const ulong MaxIndex = ulong.MaxValue >> 1;
}
