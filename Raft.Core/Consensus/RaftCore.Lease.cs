using Raft.Core.Membership;
using Raft.Core.Quorums;

namespace Raft.Core.Consensus;

// Lease reads: thesis, section 6.4.1. Why a leader within its lease is the only one:
//   - Whoever confirms a read round has heard from the leader after the round began, and from then on neither votes nor campaigns for an election timeout of
//     its own monotonic clock: not for another candidate, whatever its term, and not for itself, whatever the ticks, the driver or a forgotten leader say.
//     The promise is kept by the time of the contact alone, so it survives a change of term, of leader and of role.
//   - A crash forgets the promise, so a node that starts acts as if it had made one just then.
//   - Two majorities share a member, of both halves in a joint configuration; so no other leader is elected until that time has passed on its clock. The
//     lease is the time that a majority has promised in its answers, counted from the start of the round on the leader's clock and
//     shortened by how much faster the other clock may run. It ends with the configuration whose majority promised it.
//   - The one exception is a campaign that the leader itself asks for. It reads by lease neither during a transfer nor ever again in a term in which it sent
//     TimeoutNow: the message may arrive at any time. Its target's votes count in the next term only, so no later leader is affected.
public sealed partial class RaftCore
{
    private long? _now;
    private long _heardAt;
    private long _leaseEnd = long.MinValue;
    private bool _leaseForfeited;

    /// <summary>
    /// Sets the current time. With <see cref="RaftOptions.LeaseReads"/>, the driver must call this before every input, with a time that it
    /// read after dequeuing that input: a message must not appear older than it is, and a lease read is evaluated at this time. A process
    /// pause at any point then cannot shorten a lease promise or make a read stale.
    /// </summary>
    /// <param name="microseconds">A monotonic clock that keeps running while the process is paused. Its origin does not matter.</param>
    public void AdvanceTime(long microseconds)
    {
        RaftInvariantException.Require(_now is null || microseconds >= _now, "a monotonic clock never goes back");
        if (_now is null)
        {
            _heardAt = microseconds;
        }

        _now = microseconds;
    }

    /// <summary>
    /// Tries a lease read, which needs no messages. It succeeds on a leader that a quorum confirmed so recently that no other leader can
    /// exist yet. The read must have arrived before the time of the last <see cref="AdvanceTime"/>, and can be served once
    /// <paramref name="index"/> is applied. If this returns false, use <see cref="RequestRead"/>.
    /// </summary>
    public bool TryLeaseRead(out ulong index)
    {
        index = _log.CommitIndex;
        return _now < LeaseEnd;
    }

    /// <summary>
    /// The <see cref="AdvanceTime"/> time before which no other node can lead; <see cref="long.MinValue"/> without a lease.
    /// </summary>
    internal long LeaseEnd
    {
        get
        {
            bool isOpen = _options.LeaseReads && Role == Role.Leader && _log.CommitIndex >= _termStart && _rules.MayHoldLease(!TransferTarget.IsNone, _leaseForfeited);
            return isOpen ? _leaseEnd : long.MinValue;
        }
    }

    /// <summary>True while this node has promised a leader not to help elect another, or may have promised so before it started.</summary>
    private bool HasPromised => _options.LeaseReads && (_now is null || _now - _heardAt < _options.ElectionMicroseconds);

    /// <summary>Starts a read round with each heartbeat, which renews the lease even without reads.</summary>
    private void BeginLeaseRound()
    {
        if (_options.LeaseReads && _log.CommitIndex >= _termStart)
        {
            BeginRound(new ReadRound(++_newestRead, 0, default, 0, _now));
        }
    }

    private void RenewLease(in ReadRound round)
    {
        if (!_options.LeaseReads || round.Begun is not { } begun)
        {
            return;
        }

        ulong promised = JointQuorum.CommittedIndex(
            Configuration, static (state, id) => state.Core.PromiseOf(id, state.Context), (Core: this, round.Context));
        long lease = (long)Math.Min(promised, _options.LeasePromise);
        _leaseEnd = Math.Max(_leaseEnd, begun + (lease * (100 - _options.LeaseDriftPercent) / 100));
    }

    private ulong PromiseOf(NodeId member, ulong round)
        => member == Id ? _options.LeasePromise
            : Counted(member) is { } progress && progress.ReadContext >= round ? progress.LeasePromise : 0;

    private void EndLease()
    {
        _leaseEnd = long.MinValue;
        _leaseForfeited = false;
    }
}
