using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// A storage or a state machine that hangs or drags without failing. Heartbeats would keep a leader in office that can serve nobody.
public sealed partial class RaftNode
{
    /// <summary>
    /// The stall timeout of a snapshot, as a multiple of that of a state machine call. It is much longer, because serialization may take
    /// long before the first byte is written, and only later snapshots wait for it.
    /// </summary>
    private const long SavePatience = 30;

    private readonly Queue<WriteUnderWay> _writes = new();
    private readonly SlowDiskWatch _slowDisk;
    private long _ticksSeen;
    private bool _handsOverForStall;
    private long _ticksBefore;
    private long _turnsTicked;
    private long _stepsSeen;
    private long _stepSeenAt;
    private bool _toldOfStep;
    private bool _endedCallsInStep;
    private (ulong Index, long Tick) _awaitedEntry;

    private bool IsStorageStalled => _writes.TryPeek(out WriteUnderWay oldest) && _ticksSeen - oldest.Tick > _options.MaxWriteStallTicks;

    private bool IsStateMachineStalled => _turnsTicked - _stepSeenAt > _options.MaxApplyStallTicks;

    /// <summary>A log entry has waited too long to be received, committed or applied, even if no single call has stalled.</summary>
    private bool IsApplyDelayed => _turnsTicked - _awaitedEntry.Tick > Math.Max(ForwardTicks, _options.MaxApplyStallTicks / 2);

    private string WhyNobodyTookOver
        => _core.LaggingTarget.IsNone
            ? "No voter took over within an election timeout; this node remains the leader."
            : $"The state machine of node {_core.LaggingTarget} did not catch up within an election timeout; this node remains the leader.";

    private void NoteDurableWrites(ulong persisted)
    {
        while (_writes.TryPeek(out WriteUnderWay write) && write.Sequence <= persisted)
        {
            _writes.Dequeue();
            _metrics.OnWriteDurable(write.StartedAt);
        }
    }

    /// <summary>
    /// Checks the storage and the state machine in each iteration, and keeps the node from leading while it could not serve.
    /// </summary>
    private void WatchStalls()
    {
        // Ticks that come all at once, after the process was paused, were no time for the state machine either.
        bool hasTicked = _ticksSeen != _ticksBefore;
        _turnsTicked += hasTicked ? 1 : 0;
        _ticksBefore = _ticksSeen;
        WatchStateMachine();
        EndCallsIfStepHangs();
        _snapshotSaver.GiveUpWhatHangs(_turnsTicked, SavePatience * _options.MaxApplyStallTicks);
        AskForTail();
        if (IsStorageStalled)
        {
            GiveUpLeadership();
            return;
        }

        _handsOverForStall = false;
        if (IsStateMachineStalled)
        {
            LeaveLeadershipToWhoeverIsAhead();
        }
        else if (_core.IsWithdrawn)
        {
            LogReturn();
            _core.Return();
        }
        else if (hasTicked)
        {
            LeaveLeadershipToFasterDisk();
        }
    }

    private void WatchStateMachine()
    {
        _core.OnApplied(_apply.Applied);
        ulong newest = Math.Max(_core.LastLogId.Index, _core.LeaderCommitIndex);
        if (_apply.Applied >= Math.Min(_awaitedEntry.Index, newest))
        {
            _awaitedEntry = (newest, _turnsTicked);
        }

        long steps = _apply.Steps;
        if (steps != _stepsSeen || !_apply.IsBusy)
        {
            (_stepsSeen, _stepSeenAt) = (steps, _turnsTicked);
        }

        if (IsStateMachineStalled != _toldOfStep)
        {
            _toldOfStep = !_toldOfStep;
            if (_toldOfStep)
            {
                LogStateMachineStalled(_apply.Applied, _options.MaxApplyStallTicks);
            }
            else
            {
                LogStateMachineBack(_apply.Applied);
            }
        }
    }

    /// <summary>Transfers leadership, which saves an election timeout. If no voter takes over, the node steps down.</summary>
    private void GiveUpLeadership()
    {
        if (_core.IsWithdrawn)
        {
            return;
        }

        bool handsOver = _core.Role == Role.Leader
            && (_handsOverForStall ? !_core.TransferTarget.IsNone : _core.TransferLeadership(NodeId.None) == TransferStatus.Started);
        _handsOverForStall = handsOver;
        if (!handsOver)
        {
            LogStorageStalled();
            _core.Withdraw();
        }
    }

    /// <summary>
    /// Handles a stalled state machine. A command that hangs every replica would make leadership rotate forever, so a leader stays until
    /// another member has applied more; its log and elections still work.
    /// </summary>
    private void LeaveLeadershipToWhoeverIsAhead()
    {
        if (_core.Role != Role.Leader)
        {
            if (!_core.IsWithdrawn)
            {
                _core.Withdraw();
            }
        }
        else if (_core.TransferTarget.IsNone && _core.IsOutrun)
        {
            _core.TransferLeadership(NodeId.None);
        }
    }

    /// <summary>
    /// Transfers leadership away from a slow disk. A slow leader is better than none, so it stays if no voter takes over.
    /// </summary>
    private void LeaveLeadershipToFasterDisk()
    {
        if (_core.Role == Role.Leader && _core.TransferTarget.IsNone && _slowDisk.OnTick(_core.Term, _core.StableIndex, _core.CommitIndex, _core.LastLogId.Index)
            && _core.TransferLeadership(NodeId.None) == TransferStatus.Started)
        {
            LogDiskSlow(_core.TransferTarget);
        }
    }

    /// <summary>Fails the calls that wait for a stalled state machine on a non-leader, because another node can serve them.</summary>
    private void EndCallsIfStepHangs()
    {
        _endedCallsInStep &= IsStateMachineStalled;
        if (_endedCallsInStep || !IsStateMachineStalled || _core.Role == Role.Leader)
        {
            return;
        }

        _endedCallsInStep = true;
        _proposals.Abandon(
            after: 0, upTo: ulong.MaxValue, leadingTerm: 0, "This follower's state machine is stalled; the command may or may not be applied.");
        _reads.FailAll(() => new NotLeaderException(_core.Leader));
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The storage is not responding; this node will not lead until it recovers")]
    private partial void LogStorageStalled();

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node's disk delays committed commands; transferring leadership to node {Successor}")]
    private partial void LogDiskSlow(NodeId successor);

    [LoggerMessage(Level = LogLevel.Information, Message = "The storage and the state machine have recovered; this node can lead again")]
    private partial void LogReturn();

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The state machine has been stalled after index {Applied} for {Ticks} ticks. This node yields leadership to"
            + " members that have applied more, until it recovers")]
    private partial void LogStateMachineStalled(ulong applied, int ticks);

    [LoggerMessage(Level = LogLevel.Information, Message = "The state machine works again, at index {Applied}")]
    private partial void LogStateMachineBack(ulong applied);

    private readonly record struct WriteUnderWay(ulong Sequence, long Tick, long StartedAt);
}
