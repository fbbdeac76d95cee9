namespace Raft.Core.StateMachine.Tables;

/// <summary>Indexes a chain of changes by key, as far as lookups need it, so that each link is visited once. Thread-safe.</summary>
internal sealed class TableHistory<TKey, TValue>(TableChange<TKey, TValue> changes)
    where TKey : notnull
{
    private readonly Dictionary<TKey, TableChange<TKey, TValue>> _first = [];
    private TableChange<TKey, TValue> _unread = changes;

    /// <summary>The entry that the first write of this key has replaced; <c>null</c> if there is no such write.</summary>
    public TableEntry<TKey, TValue>? Find(TKey key)
    {
        lock (_first)
        {
            if (!_first.TryGetValue(key, out TableChange<TKey, TValue>? change))
            {
                ReadOn();
                change = _first.GetValueOrDefault(key);
            }

            return change?.Replaced;
        }
    }

    public List<TableEntry<TKey, TValue>> ListAll()
    {
        lock (_first)
        {
            ReadOn();
            return [.. _first.Values.Select(static change => change.Replaced)];
        }
    }

    private void ReadOn()
    {
        for (; _unread.Next is { } next; _unread = next)
        {
            _first.TryAdd(_unread.Replaced.Key, _unread);
        }
    }
}
