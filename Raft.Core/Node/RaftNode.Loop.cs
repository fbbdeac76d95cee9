using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;

namespace Raft.Core.Node;

// The loop that alone touches the core.
public sealed partial class RaftNode
{
    private const int MaxInputsAtOnce = 4096;

    private readonly Ready _ready = new();
    private readonly LeaseWindow _lease = new();
    private readonly HeldMessages _held = new();
    private readonly Action<OutboundMessage> _sendHeld;
    private readonly MessageCoalescer _coalescer;
    private bool _readsAreTimed;
    private long _starvedTicks;

    /// <summary>Inputs, messages and commands that wait in the node. Only for the thread that runs the loop.</summary>
    internal int QueuedItems => _mailbox.Length + _held.Count + _unsent.Count;

    private async Task RunAsync()
    {
        _mailbox.Wake();
        await _mailbox.WaitAsync();
        Task applying = Task.WhenAll(
            GuardAsync(NodeWork.Apply, _apply.RunAsync),
            GuardAsync(NodeWork.Snapshot, _snapshotSender.RunAsync),
            GuardAsync(NodeWork.Snapshot, _snapshotReceiver.RunAsync));
        try
        {
            if (_versions.HasSessions)
            {
                Sessions.SessionLogCheck.Verify(_storage);
            }

            // A wait that can be cancelled by itself would cost an object each turn.
            using CancellationTokenRegistration stop = _stop.Token.UnsafeRegister(static mailbox => ((Mailbox)mailbox!).Wake(), _mailbox);
            while (!_stop.IsCancellationRequested)
            {
                while (RunOnce())
                {
                }

                await _mailbox.WaitAsync();
            }
        }
        catch (Exception error)
        {
            Fail(error);
        }

        await FinishAsync(applying).ConfigureAwait(false);
    }

    /// <summary>Runs a background loop, and stops the node if it fails.</summary>
    private async Task GuardAsync(NodeWork kind, Func<CancellationToken, Task> loop)
    {
        try
        {
            await Scheduler.SwitchTo(kind);
            await loop(_stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The node stops.
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    /// <summary>Passes pending inputs to the core and executes its output. Returns true if more work may be pending.</summary>
    private bool RunOnce()
    {
        _mailbox.LetTickWait(false);
        int ticks = TakeTicks();
        ulong persisted = _mailbox.Persisted;
        NoteDurableWrites(persisted);
        _core.OnPersisted(persisted);
        _held.Release(persisted, _sendHeld);
        TellTime();
        for (int i = 0; i < ticks; i++)
        {
            Tick();
        }

        TakeNotices();
        bool more = TakeInputs();
        _mailbox.TakeReads(_reads, _ticksSeen);
        _versions.Follow(_core);
        WatchStalls();
        FollowIdentity();
        FollowDivergence();
        NoticeChange();
        FollowWitnessRole();
        SendForwarded();
        EndTransfers();
        ContinueChanges();
        BeginReadRound();
        _coalescer.Update(_core);
        while (_core.TakeReady(_ready))
        {
            _lease.Update(_core);
            CarryOut();
        }

        _lease.Update(_core);

        _versions.Follow(_core);
        EndChanges();
        NoticeChange();
        EndLeaderChange();
        NoticeRemoval();
        Publish(refreshPeers: ticks > 0);
        NoteReadiness();
        _exports?.Update(_ticksSeen);
        HandToApply();

        // Read first, because a restore may call the state into doubt.
        ulong applied = _apply.Applied;
        if (!AwaitsComparison)
        {
            _reads.OnApplied(applied);
        }

        _forwarded.OnApplied(_apply.Applied);
        EndDrain();
        return more && !_stop.IsCancellationRequested;
    }

    private void Tick()
    {
        // While the thread pool is starved, a transport may deliver nothing. For a while, that silence says nothing about the peers.
        _starvedTicks = _mailbox.IsStarved ? _starvedTicks + 1 : 0;
        if (_starvedTicks > 0 && _options.GrowThreadPool && Scheduler.AddThreads())
        {
            LogThreadPoolGrows();
        }

        if (_starvedTicks > 0 && _starvedTicks <= ForwardTicks)
        {
            _core.SendHeartbeats();
            return;
        }

        _ticksSeen++;
        _core.Tick();
        _core.AskForMembership();
        _slowDisk.Relax();
        _clock?.Tick();
        TickIdentity();
        TickDeadlines();
        AskStrangers();
        foreach (MembershipCall call in _changes)
        {
            TestLinks(call);
        }

        TickChecksums();
        TickResignation();
        WatchReplication();
        EndFutileWaits();
    }

    private bool TakeInputs()
    {
        for (int i = 0; i < MaxInputsAtOnce; i++)
        {
            if (!_mailbox.TryTake(out NodeInput input))
            {
                return false;
            }

            Take(input);
        }

        return true;
    }

    /// <summary>
    /// Passes the time to the core. Leases require that it is read after the next input is dequeued. Without leases, only reads with
    /// bounded staleness need it.
    /// </summary>
    private void TellTime()
    {
        if (_options.Raft.LeaseReads || _readsAreTimed)
        {
            _core.AdvanceTime(Microseconds);
        }
    }

    private long Microseconds => (long)_time.GetElapsedTime(0).TotalMicroseconds;

    private void Take(in NodeInput input)
    {
        TellTime();
        switch (input.Kind)
        {
            case NodeInput.InputKind.Message:
                Receive(input.Message);
                break;
            case NodeInput.InputKind.Proposal:
                Propose(input.Command, input.Proposer, input.MayBeForwarded);
                break;
            case NodeInput.InputKind.Transfer:
                Transfer(input.Peer, input.Transferrer!);
                break;
            case NodeInput.InputKind.Change:
                Change(input.MembershipCall!);
                break;
            case NodeInput.InputKind.Gone:
                _core.OnGone(input.Peer);
                _forwarded.OnUnreachable(input.Peer);
                break;
            default:
                NoticeUnreachable(input.Peer);
                _core.OnUnreachable(input.Peer);
                _forwarded.OnUnreachable(input.Peer);
                break;
        }
    }

    private void Receive(in Message message)
    {
        _metrics.OnReceived(message.Type);
        if (_identity?.Admits(message) == false || _isHalted)
        {
            return;
        }

        _clock?.Observe(message);
        TakeChecksum(message);
        TakeAnnouncement(message);
        if (!TakeForwarded(message))
        {
            _core.Step(message);
        }

        if (message.Type is MessageType.ForwardedProposal or MessageType.ReadIndexRequest)
        {
            _core.AwaitedIndex = _core.LastLogId.Index;
        }

        OnContact(message);
        _mailbox.LetTickWait(IsHeartbeatAmongGroups(message));
    }

    /// <summary>
    /// No timeout expires on the first tick after the leader's heartbeat, so that tick can wait for the next heartbeat. An idle follower
    /// then runs one iteration per tick instead of two, which matters in a process with many groups.
    /// </summary>
    private bool IsHeartbeatAmongGroups(in Message message)
        => message.Type == MessageType.HeartbeatRequest && message.From == _core.Leader && _options.Ticker is not null;

    private void Propose(ReadOnlyMemory<byte> command, PooledCompletion<ProposalResult>? proposer, bool mayBeForwarded)
    {
        LogId id = default;
        bool leads = _core.Role == Role.Leader;
        ProposalStatus status = leads && CheckBacklog()
            ? ProposalStatus.Overloaded
            : _core.Propose(leads && _clock is not null ? _clock.Stamp(command) : command, forward: proposer is null, out id);
        if (proposer is null)
        {
            return;
        }

        switch (status)
        {
            case ProposalStatus.Appended:
                _proposals.Add(id, proposer);
                break;
            case ProposalStatus.NotLeader when mayBeForwarded && !_core.Leader.IsNone:
                AskLeader(command, proposer);
                break;
            case ProposalStatus.NotLeader:
                Refuse(proposer, ProposalOutcome.NotLeader, new NotLeaderException(_core.Leader));
                break;
            default:
                Refuse(proposer, ProposalOutcome.Dropped, new ProposalDroppedException(status));
                break;
        }
    }

    private void Refuse(PooledCompletion<ProposalResult> proposer, ProposalOutcome outcome, Exception reason)
    {
        long startedAt = proposer.StartedAt;
        _metrics.OnProposalEnded(proposer.TrySetException(reason) ? outcome : ProposalOutcome.Cancelled, startedAt);
    }

    /// <summary>All reads that arrived in one iteration share one lease check, heartbeat round or request to the leader.</summary>
    private void BeginReadRound()
    {
        if (_reads.HasArrived && _core.Role != Role.Leader)
        {
            _reads.FailArrivedOnLeaderOnly(() => new NotLeaderException(_core.Leader));
        }

        if (!_reads.HasArrived)
        {
            return;
        }

        _readsAreTimed |= _reads.HasArrivedBounded;
        TellTime();
        if (_reads.HasArrivedBounded && _core.TryBoundedStaleRead((long)_options.MaxStaleness.TotalMicroseconds, out ulong known))
        {
            _reads.OnFresh(known);
        }

        if (!_reads.HasArrived)
        {
            return;
        }

        if (_core.TryLeaseRead(out ulong index))
        {
            _reads.OnLease(index);
        }
        else if (_core.RequestRead() is > 0 and ulong context)
        {
            _reads.OnRoundBegun(context, _ticksSeen);
        }
        else if (_leaderChange is not null)
        {
            _reads.SuspendArrived();
        }
        else
        {
            _reads.FailArrived(() => new NotLeaderException(_core.Leader));
        }
    }

    /// <summary>
    /// Executes the core's output. The write starts first and runs in parallel with the messages; only those that depend on it wait.
    /// </summary>
    private void CarryOut()
    {
        if (_ready.Write is { } write)
        {
            _writes.Enqueue(new WriteUnderWay(write.Sequence, _ticksSeen, _metrics.WriteStart()));
            _storage.Enqueue(write);
        }

        for (int i = 0; i < _ready.Messages.Count; i++)
        {
            OutboundMessage outbound = _ready.Messages[i];
            if (outbound.AfterWrite <= _mailbox.Persisted)
            {
                Send(outbound.Message);
            }
            else
            {
                _held.Add(outbound);
            }
        }

        CarrySnapshots();
        TakeTail();
        for (int i = 0; i < _ready.Reads.Count; i++)
        {
            _reads.OnConfirmed(_ready.Reads[i]);
        }

        for (int i = 0; i < _ready.FailedReads.Count; i++)
        {
            if (_leaderChange is not null)
            {
                _reads.SuspendRound(_ready.FailedReads[i]);
            }

            _reads.OnFailed(_ready.FailedReads[i], () => new NotLeaderException(_core.Leader));
        }
    }

    private void Send(Message message)
    {
        // A witness may have any state machine, and may be the only other voter that its leader hears.
        if (ClusterClock.CarriesClock(message) && (_clock is not null || _core.Configuration.IsWitness(Id)))
        {
            message = message with { WallClock = ClusterClock.WallClock(_time) };
        }

        if (message.AnnouncesVersion)
        {
            message = message with { SupportedVersion = (ulong)AnnouncedVersion };
        }

        message = _identity is null ? message : message with { Identity = _identity.IdentityFor(message.To, _mailbox.Persisted) };
        _metrics.OnSent(message.Type);
        _transport.Send(message);
    }

    private void HandToApply()
    {
        while (HandRestore() && _checksums?.Replica.TryHand() != false && _apply.Handed < _ready.ApplicableIndex)
        {
            ulong upTo = Math.Min(_ready.ApplicableIndex, _checksums?.Replica.DueAt ?? ulong.MaxValue);
            ReadOnlyMemory<Entry> entries = _core.CachedEntries(_apply.Handed + 1, upTo);
            if (!(entries.IsEmpty ? _apply.TryHand(upTo) : _apply.TryHand(entries)))
            {
                return;
            }
        }
    }

    /// <summary>Records what stopped the node, once, and ends the loops.</summary>
    private void Fail(Exception error)
    {
        if (Interlocked.CompareExchange(ref _failure, error, null) is null)
        {
            LogFailure(error);
        }

        _stop.Cancel();
    }

    private async Task FinishAsync(Task applying)
    {
        _ticker?.Dispose();
        _coalescer.Dispose();
        _mailbox.Close();
        EndLeadership();
        _core.Budget?.EndTurn();
        await AwaitStateMachineAsync(applying).ConfigureAwait(false);
        _changes.ForEach(call => call.Fail(new OutcomeUnknownException("The node stopped before the change was committed.", StopReason)));
        while (_mailbox.TryTake(out NodeInput input))
        {
            Refuse(input);
        }

        _proposals.Abandon(after: 0, upTo: ulong.MaxValue, leadingTerm: 0, "The node stopped before it learned the command's outcome.", StopReason);
        _mailbox.TakeReads(_reads, _ticksSeen);
        _reads.FailAll(() => new RaftStoppedException(StopReason));
        _forwarded.EndAll(StopReason);
        while (_unsent.Count > 0)
        {
            Refuse(_unsent.Take().Proposer, ProposalOutcome.Stopped, new RaftStoppedException(StopReason));
        }

        _transferrers.ForEach(transferrer => transferrer.TrySetException(new RaftStoppedException(StopReason)));
        Publish(refreshPeers: false);
        EndObservation();
        if (_failure is null)
        {
            _completion.TrySetResult();
        }
        else
        {
            _completion.TrySetException(new RaftStoppedException(_failure));
        }
    }

    private void Refuse(in NodeInput input)
    {
        if (input.Proposer is { } proposer)
        {
            Refuse(proposer, ProposalOutcome.Stopped, new RaftStoppedException(StopReason));
        }

        input.MembershipCall?.Fail(new RaftStoppedException(StopReason));
        input.Transferrer?.TrySetException(new RaftStoppedException(StopReason));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The thread pool is starved; raising its minimum for a while (GrowThreadPool)")]
    private partial void LogThreadPoolGrows();

    [LoggerMessage(Level = LogLevel.Critical, Message = "The Raft node failed and is stopping")]
    private partial void LogFailure(Exception error);
}
