using Raft.Core.Consensus;

namespace Raft.Core.Node;

/// <summary>Callers that wait for a read barrier: first for their round to be confirmed, then for its index to be applied. Used by the node's loop only.</summary>
internal sealed class PendingReads(NodeMetrics metrics)
{
    private readonly List<Read> _arrived = [];
    private readonly List<Read> _suspended = [];
    private readonly Dictionary<ulong, Read[]> _asked = [];
    private readonly Queue<(ulong Context, long Tick)> _rounds = new();
    private readonly PriorityQueue<Read[], ulong> _confirmed = new();

    /// <summary>True when there are new reads that have no round yet.</summary>
    public bool HasArrived => _arrived.Count > 0;

    /// <summary>True when some of the new reads accept bounded staleness.</summary>
    public bool HasArrivedBounded => _arrived.Exists(static arrived => arrived.Consistency == ReadConsistency.BoundedStale);

    /// <summary>True when readers wait for the state machine.</summary>
    public bool HasConfirmed => _confirmed.Count > 0;

    public void Add(PooledCompletion<bool> reader, ReadConsistency consistency, long tick) => _arrived.Add(new(reader, consistency, tick));

    /// <summary>Sets the new reads aside until <see cref="Resume"/>.</summary>
    public void SuspendArrived() => _suspended.AddRange(TakeArrived());

    /// <summary>Sets the reads of a failed round aside, except those that only this node's leadership could serve.</summary>
    public void SuspendRound(ulong context)
    {
        if (_asked.TryGetValue(context, out Read[]? reads))
        {
            _suspended.AddRange(reads.Where(static read => read.Consistency != ReadConsistency.Leader));
            _asked[context] = Array.FindAll(reads, static read => read.Consistency == ReadConsistency.Leader);
        }
    }

    /// <summary>Treats the suspended reads as new, and fails those that were called before a tick.</summary>
    public void Resume(long calledSince, Func<Exception> reason)
    {
        Fail(_suspended.Where(read => read.Tick < calledSince), reason);
        _arrived.AddRange(_suspended.Where(read => read.Tick >= calledSince));
        _suspended.Clear();
    }

    /// <summary>Assigns all new reads to a round.</summary>
    public void OnRoundBegun(ulong context, long tick)
    {
        ForgetEndedRounds();
        _asked.Add(context, TakeArrived());
        _rounds.Enqueue((context, tick));
    }

    /// <summary>The newest unconfirmed round that began before a tick; 0 if there is none.</summary>
    public ulong OverdueRound(long begunBefore)
    {
        ForgetEndedRounds();
        ulong overdue = 0;
        foreach ((ulong context, long tick) in _rounds)
        {
            overdue = tick < begunBefore ? context : overdue;
        }

        return overdue;
    }

    public void FailRoundsUpTo(ulong context, Func<Exception> reason)
    {
        while (_rounds.TryPeek(out (ulong Context, long Tick) round) && round.Context <= context)
        {
            OnFailed(_rounds.Dequeue().Context, reason);
        }
    }

    /// <summary>Confirms all reads that arrived before the leader's lease was checked.</summary>
    public void OnLease(ulong index) => _confirmed.Enqueue(TakeArrived(), index);

    /// <summary>Confirms the new reads that accept bounded staleness, at a recently confirmed index.</summary>
    public void OnFresh(ulong index)
    {
        _confirmed.Enqueue([.. ArrivedWith(ReadConsistency.BoundedStale)], index);
        _arrived.RemoveAll(static arrived => arrived.Consistency == ReadConsistency.BoundedStale);
    }

    public void OnConfirmed(ReadState read)
    {
        if (_asked.Remove(read.Context, out Read[]? readers))
        {
            _confirmed.Enqueue(readers, read.Index);
        }
    }

    public void OnApplied(ulong applied)
    {
        while (_confirmed.TryPeek(out Read[]? readers, out ulong index) && index <= applied)
        {
            _confirmed.Dequeue();
            foreach ((PooledCompletion<bool> reader, _, _) in readers)
            {
                long startedAt = reader.StartedAt;
                if (reader.TrySetResult(true))
                {
                    metrics.OnReadServed(ReadConsistency.Linearizable, startedAt);
                }
            }
        }
    }

    /// <summary>Fails the new reads that have no round yet.</summary>
    public void FailArrived(Func<Exception> reason) => Fail(TakeArrived(), reason);

    /// <summary>Fails the new reads that only a leader can serve.</summary>
    public void FailArrivedOnLeaderOnly(Func<Exception> reason)
    {
        Fail(ArrivedWith(ReadConsistency.Leader), reason);
        _arrived.RemoveAll(static arrived => arrived.Consistency == ReadConsistency.Leader);
    }

    /// <summary>Fails the reads of a round that can no longer be confirmed.</summary>
    public void OnFailed(ulong context, Func<Exception> reason)
    {
        if (_asked.Remove(context, out Read[]? readers))
        {
            Fail(readers, reason);
        }
    }

    public void FailAll(Func<Exception> reason)
    {
        FailArrived(reason);
        Fail(_suspended, reason);
        _suspended.Clear();
        foreach (Read[] readers in _asked.Values)
        {
            Fail(readers, reason);
        }

        _asked.Clear();
        FailConfirmed(reason);
    }

    public void FailConfirmed(Func<Exception> reason)
    {
        while (_confirmed.TryDequeue(out Read[]? readers, out _))
        {
            Fail(readers, reason);
        }
    }

    private void ForgetEndedRounds()
    {
        while (_rounds.TryPeek(out (ulong Context, long Tick) round) && !_asked.ContainsKey(round.Context))
        {
            _rounds.Dequeue();
        }
    }

    private IEnumerable<Read> ArrivedWith(ReadConsistency consistency)
        => _arrived.Where(arrived => arrived.Consistency == consistency);

    private Read[] TakeArrived()
    {
        Read[] readers = [.. _arrived];
        _arrived.Clear();
        return readers;
    }

    private static void Fail(IEnumerable<Read> readers, Func<Exception> reason)
    {
        foreach ((PooledCompletion<bool> reader, _, _) in readers)
        {
            reader.TrySetException(reason());
        }
    }

    private readonly record struct Read(PooledCompletion<bool> Reader, ReadConsistency Consistency, long Tick);
}
