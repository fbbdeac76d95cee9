using System.Collections;
using Raft.Core.Log;
using Raft.Core.Sessions;

namespace Raft.Core.StateMachine;

/// <summary>The result of <see cref="CommandBatch.ReadAll"/>. Reading a command sets the log clock to its time.</summary>
internal sealed class CommandList(SessionGate? sessions, int capacity) : IReadOnlyList<Entry>
{
    private readonly List<(Entry Command, int Offset, ulong Time)> _items = new(capacity);
    private SessionGate? _sessions = sessions;

    public int Count => _items.Count;

    public Entry this[int index]
    {
        get
        {
            _sessions?.Clock.Set(_items[index].Time);
            return _items[index].Command;
        }
    }

    /// <summary>Adds the command that the sessions have just admitted.</summary>
    public void Add(in Entry command, int offset) => _items.Add((command, offset, _sessions?.Table.LogTime ?? 0));

    /// <summary>The offset of a command among the entries of its batch.</summary>
    public int OffsetOf(int position)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, Count);
        return _items[position].Offset;
    }

    /// <summary>The state machine may keep the list after its attempt, and must not turn the clock back by reading it.</summary>
    public void ReleaseClock() => _sessions = null;

    public IEnumerator<Entry> GetEnumerator()
    {
        for (int i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
