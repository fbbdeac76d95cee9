namespace Raft.Core.StateMachine.Tables;

/// <summary>
/// The entries of a store after a certain write. It reads a key from the store unless a later write has changed it, and otherwise from the
/// first of those writes. Thread-safe.
/// </summary>
/// <param name="store">Has the newest entries.</param>
/// <param name="stamp">The number of writes that the store had taken.</param>
/// <param name="changes">What the later writes have replaced.</param>
/// <param name="count">The number of entries.</param>
/// <param name="firstSlot">No earlier slot has an entry, so a table that is used as a queue finds its oldest entry at once.</param>
internal sealed class TableVersion<TKey, TValue>(
    TableStore<TKey, TValue> store,
    int stamp,
    TableChange<TKey, TValue> changes,
    int count,
    int firstSlot
)
    where TKey : notnull
{
    /// <summary>A reader that is only a few writes behind needs no index.</summary>
    private const int MaxScanned = 64;

    private TableHistory<TKey, TValue>? _history;

    public TableStore<TKey, TValue> Store => store;

    public int Stamp => stamp;

    public int Count => count;

    public int FirstSlot => firstSlot;

    public TableEntry<TKey, TValue> Find(TKey key, int hash) =>
        store.Slots.TryFind(key, hash, stamp, out TableEntry<TKey, TValue> entry) ? entry : FindReplaced(key, hash) ?? entry;

    /// <summary>The entries in the order of insertion.</summary>
    public IEnumerable<TableEntry<TKey, TValue>> ListEntries()
    {
        for (int slot = firstSlot, left = count; left > 0; slot++)
        {
            if (!store.Slots.TryRead(slot, stamp, out TableEntry<TKey, TValue> entry))
            {
                entry = store.ReadNewest(slot);
                entry = FindReplaced(entry.Key, entry.Hash)!.Value;
            }

            if (entry.Slot == slot)
            {
                left--;
                yield return entry;
            }
        }
    }

    /// <summary>What this version has for each key that a later write has changed.</summary>
    public List<TableEntry<TKey, TValue>> ListReplaced() => new TableHistory<TKey, TValue>(changes).ListAll();

    /// <summary>An equal version that is the newest of its store. That is a copy, if this store has no room.</summary>
    public TableVersion<TKey, TValue> MakeWritable()
    {
        if (store.TryRevertTo(this) is { } reverted)
        {
            return reverted;
        }

        var copy = new TableStore<TKey, TValue>(count);
        foreach (TableEntry<TKey, TValue> entry in ListEntries())
        {
            copy.Slots.Append(entry);
        }

        return copy.Share();
    }

    private TableEntry<TKey, TValue>? FindReplaced(TKey key, int hash)
    {
        TableChange<TKey, TValue> change = changes;
        for (int i = 0; i < MaxScanned && _history is null; i++)
        {
            if (change.Next is not { } next)
            {
                return null;
            }

            if (change.Replaced.HasKey(key, hash))
            {
                return change.Replaced;
            }

            change = next;
        }

        if (_history is null)
        {
            Interlocked.CompareExchange(ref _history, new(changes), null);
        }

        return _history.Find(key);
    }
}
