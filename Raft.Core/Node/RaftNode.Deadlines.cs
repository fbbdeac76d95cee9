using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// Ends the calls that would otherwise wait for ever, and refuses commands that the state machine has no time for.
public sealed partial class RaftNode
{
    private readonly ApplyBacklog _backlog;
    private (ulong Applied, long Tick) _lastProgress;
    private long? _overloadedAt;
    private bool _waitsForComparison;

    /// <summary>Under a steady overload the backlog hovers at its limit, so the status remembers it for an election timeout.</summary>
    private bool IsOverloaded => _core.Role == Role.Leader && _ticksSeen - _overloadedAt <= _options.Raft.ElectionTicks;

    /// <summary>Longer than the limit on a stalled write, so that a new leader gets the chance to finish the calls.</summary>
    private long NoProgressTicks => Math.Max(ForwardTicks, 2L * _options.MaxWriteStallTicks);

    /// <summary>Whether the backlog is beyond its limit now.</summary>
    private bool CheckBacklog()
    {
        bool isFull = _backlog.IsOverloaded(_apply.Applied, _core.LastLogId.Index);
        _overloadedAt = isFull ? _ticksSeen : _overloadedAt;
        return isFull;
    }

    private void TickDeadlines()
    {
        _backlog.Tick(_ready.ApplicableIndex);
        CheckBacklog();
        ExpireForwarded();
        if (_reads.OverdueRound(begunBefore: _ticksSeen - ForwardTicks) is > 0 and ulong round)
        {
            ExpireReads(round);
        }

        // A long log or one long step takes its time, so only a node that applies nothing has a deadline.
        bool isWaitedFor = _proposals.Count > 0 || _reads.HasConfirmed;
        bool waitsForStep = _apply.IsBusy && !IsStateMachineStalled && _apply.Applied < _ready.ApplicableIndex;

        // Further entries do not help the calls of a replica that has caught up and waits to be compared, nor does a new leader.
        _waitsForComparison = AwaitsComparison && (_waitsForComparison || _apply.Applied >= Tail);
        if (!isWaitedFor || (!_waitsForComparison && (_apply.Applied != _lastProgress.Applied || waitsForStep)))
        {
            _lastProgress = (_apply.Applied, _ticksSeen);
        }
        else if (_ticksSeen - _lastProgress.Tick > NoProgressTicks)
        {
            EndStalledCalls();
        }
    }

    private void ExpireReads(ulong round)
    {
        _reads.FailRoundsUpTo(round, () => ReadTimeout("The read was not confirmed in time, or this node is too far behind."));
        _core.ExpireReads(round);
    }

    private void EndStalledCalls()
    {
        _proposals.Abandon(
            after: 0, upTo: _core.CommitIndex, leadingTerm: 0, "The command is committed, but this stalled node has not applied it.");
        _proposals.Abandon(
            after: 0, upTo: ulong.MaxValue, leadingTerm: 0, "No majority stored the command in time; it may or may not be applied.");
        _reads.FailConfirmed(() => ReadTimeout("This node is stalled and has not applied what the read needs."));
        _lastProgress.Tick = _ticksSeen;
    }

    private NotLeaderException ReadTimeout(string why) => new(_core.Leader == Id ? NodeId.None : _core.Leader, $"{why} Ask another node.");
}
