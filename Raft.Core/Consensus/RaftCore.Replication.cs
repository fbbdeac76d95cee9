using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Quorums;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Log replication: Raft paper, sections 5.3 and 5.4.2.
public sealed partial class RaftCore
{
    private int _heartbeatElapsed;
    private bool _heartbeatDue;
    private ulong _termStart;
    private long _uncommittedBytes;

    /// <summary>Bytes of proposals of this term that are in the leader's log and not committed (<see cref="RaftOptions.MaxUncommittedBytes"/>).</summary>
    public long UncommittedBytes => _uncommittedBytes;

    /// <summary>The leader of this term, if it sent an entry that conflicts with a committed one. Its appends get no response.</summary>
    internal NodeId DivergentLeader { get; private set; }

    /// <summary>Appends a command to the leader's log, or forwards it to the leader if <paramref name="forward"/> is true.</summary>
    /// <param name="command">The command. Do not modify it after the call.</param>
    /// <param name="forward">Whether to send it to the leader when this node is not the leader.</param>
    /// <param name="id">The entry's term and index, when the result is <see cref="ProposalStatus.Appended"/>.</param>
    public ProposalStatus Propose(ReadOnlyMemory<byte> command, bool forward, out LogId id)
    {
        id = default;
        if (command.Length > _options.MaxEntryBytes)
        {
            return ProposalStatus.TooLarge;
        }

        if (Role != Role.Leader)
        {
            return forward && !Leader.IsNone ? Forward(command) : ProposalStatus.NotLeader;
        }

        if (!TransferTarget.IsNone)
        {
            return ProposalStatus.LeadershipTransfer;
        }

        long size = command.Length + Entry.Overhead;
        if (_uncommittedBytes > 0 && _uncommittedBytes + size > _options.MaxUncommittedBytes)
        {
            return ProposalStatus.UncommittedLimit;
        }

        id = new LogId(Term, _log.LastIndex + 1);
        _uncommittedBytes += size;
        _log.Append(new Entry(id.Term, id.Index, EntryType.Command, command));
        TraceAppend(RaftTraceEvent.Replicate);
        return ProposalStatus.Appended;
    }

    /// <summary>Reports that messages to a peer were lost. A leader then probes the peer's log again.</summary>
    public void OnUnreachable(NodeId peer)
    {
        if (!_progress.TryGetValue(peer, out Progress? progress))
        {
            return;
        }

        if (progress.State == ProgressState.Replicate)
        {
            progress.BecomeProbe();
        }

        progress.Transfer?.Pause();
    }

    /// <summary>Has a leader send heartbeats without advancing any timeout.</summary>
    internal void SendHeartbeats() => _heartbeatDue |= Role == Role.Leader;

    private ProposalStatus Forward(ReadOnlyMemory<byte> command)
    {
        Entry[] entries = [new Entry(0, 0, EntryType.Command, command)];
        Send(new Message { Type = MessageType.ForwardedProposal, From = Id, To = Leader, Entries = entries });
        return ProposalStatus.Forwarded;
    }

    private void AppendForwarded(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly Entry entry in entries)
        {
            if (entry.Type == EntryType.Command)
            {
                Propose(entry.Payload, forward: false, out _);
            }
        }
    }

    /// <summary>
    /// Appends a no-op at the start of a term. Only then can a leader commit earlier terms' entries and learn the commit index (section 8).
    /// </summary>
    private void AppendNoOp() => _termStart = AppendMarker();

    /// <summary>Appends an empty entry on a leader. A member that acknowledges it has stored everything before it, after this call.</summary>
    internal ulong AppendMarker()
    {
        _log.Append(new Entry(Term, _log.LastIndex + 1, EntryType.NoOp, default));
        TraceAppend(RaftTraceEvent.Replicate);
        return _log.LastIndex;
    }

    private void TickLeader()
    {
        if (_timer.Elapsed >= _options.ElectionTicks)
        {
            _timer.Restart();
            if (_options.CheckQuorum && !TakeQuorumActivity())
            {
                BecomeFollower(Term, NodeId.None);
                return;
            }
        }

        for (int i = 0; i < _progress.Count; i++)
        {
            _progress.GetValueAtIndex(i).Tick();
        }

        TickTransfer();
        TickTransfers();
        TickDepartures();
        if (++_heartbeatElapsed >= _options.HeartbeatTicks)
        {
            _heartbeatElapsed = 0;
            _heartbeatDue = true;
            BeginLeaseRound();
        }
    }

    private bool TakeQuorumActivity()
    {
        for (int i = 0; i < _progress.Count; i++)
        {
            _progress.GetValueAtIndex(i).TakeActivity();
        }

        VoteResult result = JointQuorum.Tally(
            Configuration,
            static (core, id) => id == core.Id || core.Counted(id) is { InSight: true },
            this);
        return result == VoteResult.Won;
    }

    /// <summary>
    /// Sends everything pending since the last call in as few messages as the limits allow, in parallel with the leader's own write.
    /// </summary>
    private void ReplicateToAll()
    {
        (bool heartbeat, bool readRound) = (_heartbeatDue, _readRoundDue);
        _heartbeatDue = _readRoundDue = false;
        for (int i = 0; i < _progress.Count; i++)
        {
            NodeId peer = _progress.GetKeyAtIndex(i);
            Progress progress = _progress.GetValueAtIndex(i);
            progress.FinishRejoin(_log.CommitIndex);
            if (TakeReadHeartbeat(progress, readRound) || heartbeat)
            {
                SendHeartbeat(peer, progress);
            }

            if (progress.State == ProgressState.Snapshot || progress.Next <= _log.Base.Index)
            {
                FeedSnapshot(peer, progress);
                continue;
            }

            if (DefersEntries(progress))
            {
                continue;
            }

            while (progress.CanSendEntries && progress.Next <= LastFor(progress) && MaySendEntries(peer, progress))
            {
                SendAppend(peer, progress, withEntries: true);
            }

            progress.IsThrottled = progress.Next <= LastFor(progress);
            if (progress.NeedsAppend(CommitToAnnounce))
            {
                SendAppend(peer, progress, withEntries: false);
            }
        }

        ReleaseDeparted();
        AskTransferTarget();
    }

    /// <summary>
    /// Sends a heartbeat. Its commit index is capped at the member's match index, because the rest of that log may still differ.
    /// </summary>
    private void SendHeartbeat(NodeId peer, Progress progress)
        => Send(new Message
        {
            Type = MessageType.HeartbeatRequest,
            From = Id,
            To = peer,
            Term = Term,
            Commit = Math.Min(progress.Match, _log.CommitIndex),
            ReadContext = _newestRead,
            SuccessorRank = SuccessorRankOf(peer, progress),
            Reject = !progress.Counts,
        });

    private void SendAppend(NodeId peer, Progress progress, bool withEntries)
    {
        ulong previous = progress.Next - 1;
        long bytes = 0;
        ReadOnlyMemory<Entry> entries = withEntries ? _log.Slice(progress.Next, LastFor(progress), _options.MaxAppendBytes, out bytes) : default;
        if (progress.IsWitness)
        {
            entries = Withhold(entries.Span, out bytes);
        }

        ulong? previousTerm = _log.TermAt(previous);
        RaftInvariantException.Require(previousTerm is not null, "the leader holds every entry that a member may need");
        Send(new Message
        {
            Type = MessageType.AppendRequest,
            From = Id,
            To = peer,
            Term = Term,
            LogIndex = previous,
            LogTerm = previousTerm.Value,
            Commit = _log.CommitIndex,
            Entries = entries,
            ReadContext = _newestRead,
            IsNotice = !withEntries && progress.IsInStep,
        });
        progress.OnAppendSent(previous, entries.Length, bytes, _log.CommitIndex);
    }

    /// <summary>
    /// The receiver of AppendEntries (Raft paper, Figure 2). Entries up to the commit index are known to match, and are skipped.
    /// </summary>
    private void AnswerAppend(in Message message)
    {
        HearOfCommitted(message.Commit);
        ReadOnlySpan<Entry> entries = message.Entries.Span;
        var previous = new LogId(message.LogTerm, message.LogIndex);
        ulong verified = previous.Index + (ulong)entries.Length;
        if (ContradictsCommitted(previous, entries))
        {
            DivergentLeader = message.From;
            return;
        }

        if (verified <= _log.CommitIndex)
        {
            AnswerMatch(message, _log.CommitIndex);
            return;
        }

        if (previous.Index < _log.CommitIndex)
        {
            int known = (int)(_log.CommitIndex - previous.Index);
            previous = entries[known - 1].Id;
            entries = entries[known..];
        }

        if (!_log.Matches(previous))
        {
            RejectAppend(message);
            return;
        }

        FollowConfigurations(entries[_log.Merge(entries)..]);
        CommitTo(Math.Min(message.Commit, verified));
        AnswerMatch(message, verified);
    }

    /// <summary>Compares the last offered entry that is committed here: if it matches, all before it do.</summary>
    private bool ContradictsCommitted(LogId previous, ReadOnlySpan<Entry> entries)
    {
        if (previous.Index > _log.CommitIndex)
        {
            return false;
        }

        int committed = (int)Math.Min(_log.CommitIndex - previous.Index, (ulong)entries.Length);
        LogId offered = committed == 0 ? previous : entries[committed - 1].Id;
        return _log.TermAt(offered.Index) is { } term && term != offered.Term;
    }

    private void AnswerMatch(in Message message, ulong index)
    {
        if (!message.IsNotice)
        {
            AcknowledgeAppend(message.From, index, message.ReadContext);
        }
    }

    private void AcknowledgeAppend(NodeId leader, ulong index, ulong readContext)
        => SendPromise(new Message
        {
            Type = MessageType.AppendResponse,
            From = Id,
            To = leader,
            Term = Term,
            LogIndex = index,
            ReadContext = readContext,
            LeasePromise = _options.LeasePromise,
            Applied = _applied,
        });

    /// <summary>
    /// Rejects an append with the highest entry at which the logs may match, so that the leader can skip a whole term (end of section 5.3).
    /// </summary>
    private void RejectAppend(in Message message)
    {
        LogId hint = _log.LastAtOrBelow(Math.Min(message.LogIndex, _log.LastIndex), message.LogTerm);
        SendPromise(new Message
        {
            Type = MessageType.AppendResponse,
            From = Id,
            To = message.From,
            Term = Term,
            LogIndex = message.LogIndex,
            Reject = true,
            RejectHint = hint.Index,
            LogTerm = hint.Term,
            LeasePromise = _options.LeasePromise,
            ReadContext = message.ReadContext,
            Applied = _applied,
        });
    }

    /// <summary>
    /// Responds to a heartbeat. A commit index beyond the end of the log means that this node lost acknowledged entries, which it reports.
    /// </summary>
    private void AnswerHeartbeat(in Message message)
    {
        HearOfCommitted(message.Commit);
        bool hasLostEntries = message.Commit > _log.LastIndex;
        if (!hasLostEntries)
        {
            CommitTo(message.Commit);
        }

        WatchOwnLog(message, hasLostEntries);
        _successorRank = (Term, message.SuccessorRank);
        SendTermPromise(new Message
        {
            Type = MessageType.HeartbeatResponse,
            From = Id,
            To = message.From,
            Term = Term,
            ReadContext = message.ReadContext,
            Applied = _applied,
            Reject = hasLostEntries,
            LogIndex = hasLostEntries ? message.Commit : 0,
            LeasePromise = _options.LeasePromise,
            PriorityDeficit = (ulong)(MaxPriority - _options.Priority),
        });
    }

    private void HandleAppendResponse(in Message message)
    {
        if (!_progress.TryGetValue(message.From, out Progress? progress))
        {
            return;
        }

        progress.OnResponse();
        progress.Applied = message.Applied;
        OnRoundConfirmed(progress, message);
        if (message.Reject)
        {
            bool isCompacted = message.RejectHint < _log.Base.Index;
            progress.OnReject(message.LogIndex, isCompacted ? message.RejectHint : _log.LastAtOrBelow(message.RejectHint, message.LogTerm).Index);
        }
        else if (message.LogIndex <= _log.LastIndex && progress.OnMatch(message.LogIndex, _log.Base.Index))
        {
            AdvanceCommit();
        }
    }

    private void HandleHeartbeatResponse(in Message message)
    {
        if (!_progress.TryGetValue(message.From, out Progress? progress))
        {
            return;
        }

        if (message is { Reject: true, LogIndex: > 0 })
        {
            if (message.LogIndex <= progress.Match)
            {
                BeginRejoin(message.From);
            }

            return;
        }

        progress.OnResponse();
        progress.Applied = message.Applied;
        progress.PriorityDeficit = message.PriorityDeficit;
        progress.OnHeartbeatResponse(_log.LastIndex);
        OnRoundConfirmed(progress, message);
    }

    /// <summary>
    /// Commits what a quorum has stored durably, but only through an entry of the current term. An entry of an earlier term can still be
    /// overwritten even if a majority has it (section 5.4.2, Figure 8).
    /// </summary>
    private void AdvanceCommit()
    {
        ulong held = JointQuorum.CommittedIndex(Configuration, static (core, id) => core.MatchOf(id), this);
        held = Configuration.Witnesses.Count > 0 ? Math.Min(held, HeldByFullVoters()) : held;
        if (held < _termStart || held <= _log.CommitIndex)
        {
            return;
        }

        ulong firstCounted = Math.Max(_log.CommitIndex, _termStart) + 1;
        NoteCommitQuorum(held);
        CommitTo(held);
        _uncommittedBytes -= _log.CommandBytes(firstCounted, held);
        bool isTail = _uncommittedBytes >= 0 && (_uncommittedBytes == 0 || held < _log.LastIndex);
        RaftInvariantException.Require(isTail, "the uncommitted bytes are those of the commands after the commit index");
        _trace?.OnEvent(this, RaftTraceEvent.Commit);
        StartReads();
        LeaveJoint();
    }

    private ulong MatchOf(NodeId id) => id == Id ? _log.StableIndex : Counted(id)?.Match ?? 0;
}
