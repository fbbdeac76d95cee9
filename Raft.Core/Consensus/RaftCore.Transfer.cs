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

    /// <summary>The target of the leadership transfer in progress; <see cref="NodeId.None"/> if there is none.</summary>
    public NodeId TransferTarget { get; private set; }

    /// <summary>
    /// The target of the last transfer, if that timed out because the target's state machine did not catch up; otherwise
    /// <see cref="NodeId.None"/>.
    /// </summary>
    public NodeId LaggingTarget { get; private set; }

    /// <summary>
    /// Starts a leadership transfer. The leader stops accepting proposals, brings the target's log up to date, waits until the target has
    /// applied the current commit index, and sends it TimeoutNow. If that has not succeeded after an election timeout, this node continues
    /// as the leader. A second call with another target replaces the first.
    /// </summary>
    /// <param name="target">
    /// A voter that is not a witness and is not being removed, or <see cref="NodeId.None"/> for the voter that can take over soonest: it is
    /// responsive, its state machine keeps up, and its log is the most up to date.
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

    /// <summary>Why a transfer to a named node was refused with <see cref="TransferStatus.NoTarget"/>.</summary>
    internal string WhyNoTarget(NodeId target)
        => target == Id ? "it is the leader already"
            : !Configuration.Contains(target) ? "it is not a member"
            : Configuration.IsWitness(target) ? "it is a witness"
            : !Configuration.IsVoter(target) ? "it is a learner"
            : !Configuration.IsIncomingVoter(target) ? "it is being removed from the voters"
            : IsDivergedPeer(target) ? "its state has diverged"
            : "it lost data and is not readmitted yet";

    private bool IsResponsive(Progress progress) => progress.SilentTicks < _options.ElectionTicks + _options.HeartbeatTicks;

    private NodeId MostUpToDateVoter() => MostUpToDateVoter(_log.CommitIndex);

    /// <summary>
    /// The best successor. Among responsive voters, it prefers one that has applied <paramref name="floor"/>, then one that reports no
    /// applied index, then one that lags.
    /// </summary>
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

    /// <summary>Requests a heartbeat to refresh the target's applied index, which may be as old as the last heartbeat.</summary>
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
    /// Sends TimeoutNow once the target has the whole log and has caught up applying it. It is sent once: a lost message ends the transfer,
    /// not the leadership. If the caller named no target, the first voter that is ready replaces a lagging target.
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

    /// <summary>
    /// Campaigns without a pre-vote, unless this log lacks the leader's last entry, in which case the election could not be won.
    /// </summary>
    private void AnswerTimeoutNow(in Message message)
    {
        bool isFromLeader = Leader.IsNone || Leader == message.From;
        if (Role == Role.Follower && isFromLeader && MayCampaign && _log.LastId >= new LogId(message.LogTerm, message.LogIndex))
        {
            BecomeCandidate(byTransfer: true);
        }
    }
}
