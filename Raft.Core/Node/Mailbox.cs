using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Raft.Core.Consensus;
using Raft.Core.Node.Scheduling;

namespace Raft.Core.Node;

/// <summary>
/// What waits for a node's loop, in the order in which it came. Calls (proposals, reads, transfers) and what comes from peers are bounded apart, so that a
/// flood of the one never drowns the other; the commands of proposals are bounded in bytes as well. What does not fit is refused at once. Ticks, durable
/// writes and applied entries are counters, so they are never lost and cost no space. Many writers, one reader.
/// </summary>
/// <param name="capacity">Most calls, and most inputs of peers, that may wait.</param>
/// <param name="maxCommandBytes">Most bytes that the commands among the calls may have together.</param>
/// <param name="entryLimit">What one entry may have; <c>null</c> for no limit.</param>
/// <param name="scheduler">Runs the loop.</param>
internal sealed class Mailbox(int capacity, long maxCommandBytes, EntryLimit? entryLimit = null, NodeScheduler? scheduler = null)
{
    private readonly Channel<NodeInput> _inputs = Channel.CreateUnbounded<NodeInput>(new UnboundedChannelOptions { SingleReader = true });
    private readonly ConcurrentQueue<Action> _notices = new();
    private readonly WakeSignal _wake = new(scheduler);
    private readonly Lock _readGate = new();
    private readonly List<(PooledCompletion<bool> Reader, ReadConsistency Consistency)> _reads = [];
    private bool _isClosed;
    private int _calls;
    private int _fromPeers;
    private long _commandBytes;
    private long _refused;
    private int _ticks;
    private volatile bool _mayTickWait;
    private ulong _persisted;

    /// <summary>Highest write sequence that the storage reported durable.</summary>
    public ulong Persisted => Volatile.Read(ref _persisted);

    /// <inheritdoc cref="WakeSignal.IsStarved"/>
    public bool IsStarved => _wake.IsStarved;

    /// <summary>How many inputs wait.</summary>
    public int Length => Volatile.Read(ref _calls) + Volatile.Read(ref _fromPeers);

    /// <summary>Bytes of the commands that wait.</summary>
    public long CommandBytes => Interlocked.Read(ref _commandBytes);

    /// <summary>How many inputs found no room.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Takes an input; of a message with an entry that is too large, what comes before that one.</summary>
    public bool TryPost(in NodeInput input)
    {
        if (entryLimit is not null && input.Kind == NodeInput.InputKind.Message)
        {
            Message message = input.Message;
            int admitted = entryLimit.CountAdmitted(message);
            if (admitted < message.Entries.Length)
            {
                return admitted > 0 ? Post(NodeInput.OfMessage(message with { Entries = message.Entries[..admitted] })) : Refuse();
            }
        }

        return entryLimit?.Admits(input.Command) == false ? Refuse() : Post(input);
    }

    public bool TryTake(out NodeInput input)
    {
        bool taken = _inputs.Reader.TryRead(out input);
        if (taken)
        {
            Release(input);
        }

        return taken;
    }

    /// <summary>Reads have no place in the order of the inputs, because their round begins at the end of the loop's iteration.</summary>
    public bool TryPostRead(PooledCompletion<bool> reader, ReadConsistency consistency)
    {
        lock (_readGate)
        {
            if (_isClosed)
            {
                return false;
            }

            if (Interlocked.Increment(ref _calls) > capacity)
            {
                Interlocked.Decrement(ref _calls);
                return Refuse();
            }

            _reads.Add((reader, consistency));
        }

        Wake();
        return true;
    }

    public void TakeReads(PendingReads into, long tick)
    {
        lock (_readGate)
        {
            foreach ((PooledCompletion<bool> reader, ReadConsistency consistency) in _reads)
            {
                into.Add(reader, consistency, tick);
            }

            Interlocked.Add(ref _calls, -_reads.Count);
            _reads.Clear();
        }
    }

    /// <summary>Something that the loop shall do. For what the node's own parts report: never refused, and bounded by what the loop gave them to do.</summary>
    public void PostNotice(Action notice)
    {
        _notices.Enqueue(notice);
        Wake();
    }

    public bool TryTakeNotice([NotNullWhen(true)] out Action? notice) => _notices.TryDequeue(out notice);

    /// <param name="mayRunLoop">The calling thread may run the loop in place of a starved thread pool.</param>
    public void PostTick(bool mayRunLoop = false)
    {
        if (Interlocked.Increment(ref _ticks) > 1 || !_mayTickWait)
        {
            Wake();
        }

        if (mayRunLoop)
        {
            _wake.RunIfStarved();
        }
    }

    /// <summary>Whether a single tick waits for whatever wakes the loop next, which is the following tick at the latest.</summary>
    public void LetTickWait(bool may) => _mayTickWait = may;

    public int TakeTicks() => Interlocked.Exchange(ref _ticks, 0);

    public void PostPersisted(ulong sequence)
    {
        Volatile.Write(ref _persisted, sequence);
        Wake();
    }

    /// <summary>Makes the loop look again.</summary>
    public void Wake() => _wake.Set();

    public WakeSignal WaitAsync() => _wake;

    /// <summary>Refuses everything from now on; what is inside can still be taken.</summary>
    public void Close()
    {
        _inputs.Writer.TryComplete();
        lock (_readGate)
        {
            _isClosed = true;
        }
    }

    private bool Post(in NodeInput input)
    {
        if (!TryReserve(input))
        {
            return Refuse();
        }

        if (!_inputs.Writer.TryWrite(input))
        {
            Release(input);
            return false;
        }

        Wake();
        return true;
    }

    private bool Refuse()
    {
        Interlocked.Increment(ref _refused);
        return false;
    }

    private bool TryReserve(in NodeInput input)
    {
        bool fits = Interlocked.Increment(ref CounterOf(input)) <= capacity;
        if (!input.Command.IsEmpty)
        {
            fits &= Interlocked.Add(ref _commandBytes, input.Command.Length) <= maxCommandBytes;
        }

        if (!fits)
        {
            Release(input);
        }

        return fits;
    }

    private void Release(in NodeInput input)
    {
        Interlocked.Decrement(ref CounterOf(input));
        if (!input.Command.IsEmpty)
        {
            Interlocked.Add(ref _commandBytes, -input.Command.Length);
        }
    }

    private ref int CounterOf(in NodeInput input) => ref input.IsFromPeer ? ref _fromPeers : ref _calls;
}
