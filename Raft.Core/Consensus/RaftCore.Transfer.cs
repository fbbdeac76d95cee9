using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Handing leadership over: thesis, section 3.10. Read rounds need no gate: whoever confirms one has not voted for a successor. Lease reads do.
public sealed partial class RaftCore
{
    private int _transferElapsed;
    private bool _transferAsked;
    private bool _transferIsOpen;
    private ulong _transferFloor;

    /// <summary>To whom this leader hands its leadership over; <see cref="NodeId.None"/> while it does not.</summary>
    public NodeId TransferTarget { get; private set; }

    /// <summary>The member that the last transfer waited for in vain, because its state machine did not catch up; <see cref="NodeId.None"/> for any other end.</summary>
    public NodeId LaggingTarget { get; private set; }

    /// <summary>
    /// Begins to hand leadership over: takes no more proposals, brings the target's log up to date, waits until its state machine has applied what is committed
    /// by now, and tells it to campaign at once. When that has not worked after an election timeout, this node goes on to lead. A second call for another
    /// target replaces the first.
    /// </summary>
    /// <param name="target">
    /// A voter that is neither a witness nor on its way out, or <see cref="NodeId.None"/> for the one that can take over the soonest: this node hears from it, its
    /// state machine keeps up, and its log is the most up to date.
    /// </param>
    public TransferStatus TransferLeadership(NodeId target)
    {
        if (Role != Role.Leader)
        {
            return TransferStatus.NotLeader;
        }

        NodeId chosen = target.IsNone ? MostUpToDateVoter() : target;
        if (chosen == Id || !IsEligible(chosen) || Counted(chosen) is not { } progress)
        {
            return TransferStatus.NoTarget;
        }

        if (!IsResponsive(progress))
        {
            return TransferStatus.TargetUnreachable;
        }

        if (chosen != TransferTarget)
        {
            EndTransfer();
            TransferTarget = chosen;
            _transferFloor = _log.CommitIndex;
            AskHowFarTargetIs();
        }

        _transferIsOpen = target.IsNone;
        return TransferStatus.Started;
    }

    private bool IsResponsive(Progress progress) => progress.SilentTicks < _options.ElectionTicks + _options.HeartbeatTicks;

    private NodeId MostUpToDateVoter() => MostUpToDateVoter(_log.CommitIndex);

    /// <summary>Of those in sight, one whose state machine has applied everything up to <paramref name="floor"/> goes before one that does not say, and that before one that lags.</summary>
    private NodeId MostUpToDateVoter(ulong floor)
    {
        (NodeId Id, (bool InSight, int Applied, ulong Match) Rank) best = default;
        foreach ((NodeId peer, Progress progress) in _progress)
        {
            int applied = progress.Applied is null ? 1 : progress.Applied >= floor ? 2 : 0;
            (bool, int, ulong) rank = (progress.InSight && IsResponsive(progress), applied, progress.Match);
            if (IsEligible(peer) && progress.Counts && (best.Id.IsNone || rank.CompareTo(best.Rank) > 0))
            {
                best = (peer, rank);
            }
        }

        return best.Id;
    }

    private void TickTransfer()
    {
        if (TransferTarget.IsNone)
        {
            return;
        }

        if (++_transferElapsed < _options.ElectionTicks)
        {
            AskHowFarTargetIs();
            return;
        }

        bool hasLog = _progress.TryGetValue(TransferTarget, out Progress? progress) && progress.Match == _log.LastIndex;
        NodeId lagging = hasLog && IsTargetBehind ? TransferTarget : NodeId.None;
        EndTransfer();
        LaggingTarget = lagging;
    }

    private bool IsTargetBehind => _progress.TryGetValue(TransferTarget, out Progress? progress) && progress.Applied < _transferFloor;

    /// <summary>What the target said last may be as old as the last heartbeat. The answer to one that leaves now is news.</summary>
    private void AskHowFarTargetIs() => _heartbeatDue |= IsTargetBehind;

    private void EndTransfer()
    {
        TransferTarget = NodeId.None;
        LaggingTarget = NodeId.None;
        _transferElapsed = 0;
        _transferAsked = false;
        _transferIsOpen = false;
    }

    /// <summary>
    /// Asks the target once it is known to hold everything, and to have applied it. It is asked once: a lost message ends the attempt, not the leadership. Where the
    /// caller named nobody, whoever is the first to be ready takes the place of a target that is not.
    /// </summary>
    private void AskTransferTarget()
    {
        if (TransferTarget.IsNone || _transferAsked)
        {
            return;
        }

        if (_transferIsOpen && IsTargetBehind)
        {
            TransferTarget = MostUpToDateVoter(_transferFloor);
        }

        if (!_progress.TryGetValue(TransferTarget, out Progress? progress) || progress.Match < _log.LastIndex || IsTargetBehind)
        {
            return;
        }

        // A command that is uncommitted when this node steps down has an unknown outcome.
        if (_uncommittedBytes > 0)
        {
            return;
        }

        _transferAsked = true;
        SendTimeoutNow(TransferTarget, _log.LastIndex);
    }

    private void SendTimeoutNow(NodeId target, ulong lastIndex)
    {
        _leaseForfeited = true;
        Send(new Message
        {
            Type = MessageType.TimeoutNowRequest,
            From = Id,
            To = target,
            Term = Term,
            LogIndex = lastIndex,
            LogTerm = _log.TermAt(lastIndex) ?? 0,
        });
    }

    /// <summary>Campaigns without a pre-vote, unless the own log lacks what the leader says it has: such a campaign could not be won.</summary>
    private void AnswerTimeoutNow(in Message message)
    {
        bool isFromLeader = Leader.IsNone || Leader == message.From;
        if (Role == Role.Follower && isFromLeader && MayCampaign && _log.LastId >= new LogId(message.LogTerm, message.LogIndex))
        {
            BecomeCandidate(byTransfer: true);
        }
    }
}
