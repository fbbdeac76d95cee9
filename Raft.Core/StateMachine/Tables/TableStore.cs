namespace Raft.Core.StateMachine.Tables;

/// <summary>
/// The entries that consecutive versions of a table share. A write changes them in place, after it has added the replaced entry to the
/// history that the older versions hold. A store takes about as many writes as it began with entries, which bounds that history.
/// </summary>
/// <remarks>
/// Writes are grouped into epochs. A version holds every replaced entry until its epoch ends, and then only the first of each key and
/// epoch. So a kept version holds few of the values of a key that is written all the time.
/// </remarks>
internal sealed class TableStore<TKey, TValue>(int capacity)
    where TKey : notnull
{
    private const int EpochWrites = 256;

    /// <summary>Keeps a small table from being copied every few writes.</summary>
    private const int Slack = 32;

    private int _stamp;
    private int _maxStamp;

    /// <summary>The blank link of the current epoch's chain; <c>null</c> while the store is being filled.</summary>
    private TableChange<TKey, TValue>? _tail;

    /// <summary>The blank link of the chain for the versions of earlier epochs; <c>null</c> in the first epoch.</summary>
    private TableChange<TKey, TValue>? _sparseTail;

    public TableSlots<TKey, TValue> Slots { get; } = new(capacity);

    /// <summary>Adds or replaces an entry without history. No other thread may know the store yet.</summary>
    public void Fill(in TableEntry<TKey, TValue> entry)
    {
        if (entry.IsPresent)
        {
            Slots.Replace(entry, stamp: 0);
        }
        else
        {
            Slots.Append(entry);
        }
    }

    /// <summary>Ends the filling, and returns the first version.</summary>
    public TableVersion<TKey, TValue> Share()
    {
        (_maxStamp, _tail) = (Slots.Used + Slack, new());
        return Newest(Slots.Used, firstSlot: 0);
    }

    /// <summary>Sets an entry, or removes it. Returns <c>null</c> unless the version is the newest, and the store has room.</summary>
    /// <param name="version">The version to change.</param>
    /// <param name="old">What that version has for the key.</param>
    /// <param name="pair">The new key and value; <c>null</c> to remove the key.</param>
    public TableVersion<TKey, TValue>? TryWrite(
        TableVersion<TKey, TValue> version,
        in TableEntry<TKey, TValue> old,
        KeyValuePair<TKey, TValue>? pair
    )
    {
        lock (Slots)
        {
            if (version.Stamp != _stamp || !HasRoom(version, writes: 1))
            {
                return null;
            }

            if (pair is (var key, var value))
            {
                Write(old, new(key, value, old.Hash, old.IsPresent ? old.Slot : Slots.Used));
                return Newest(version.Count + (old.IsPresent ? 0 : 1), version.FirstSlot);
            }

            Write(old, TableEntry<TKey, TValue>.Absent(old.Key, old.Hash));
            return Newest(version.Count - 1, Slots.SkipRemoved(version.FirstSlot));
        }
    }

    /// <summary>
    /// Returns a newest version that equals an older one, by writing the replaced entries back into their slots. Returns <c>null</c> if the
    /// store has no room for that and one more write.
    /// </summary>
    public TableVersion<TKey, TValue>? TryRevertTo(TableVersion<TKey, TValue> version)
    {
        lock (Slots)
        {
            if (!HasRoom(version, writes: _stamp - version.Stamp + 1))
            {
                return null;
            }

            foreach (TableEntry<TKey, TValue> wanted in version.ListReplaced())
            {
                Slots.TryFind(wanted.Key, wanted.Hash, _stamp, out TableEntry<TKey, TValue> current);
                Write(current, wanted);
            }

            return Newest(version.Count, version.FirstSlot);
        }
    }

    /// <summary>Reads a slot that a write may be changing. Equal keys can differ, so even a key can be torn.</summary>
    public TableEntry<TKey, TValue> ReadNewest(int slot)
    {
        lock (Slots)
        {
            Slots.TryRead(slot, _stamp, out TableEntry<TKey, TValue> entry);
            return entry;
        }
    }

    /// <summary>A store in which most slots are those of removed entries is replaced early.</summary>
    private bool HasRoom(TableVersion<TKey, TValue> version, int writes) =>
        _stamp + writes <= _maxStamp && Slots.Used <= (2 * version.Count) + Slack;

    private TableVersion<TKey, TValue> Newest(int count, int firstSlot) => new(this, _stamp, _tail!, count, firstSlot);

    /// <summary>Everything that can fail comes before the first change.</summary>
    private void Write(in TableEntry<TKey, TValue> old, in TableEntry<TKey, TValue> entry)
    {
        bool isMoved = entry.Slot != old.Slot;
        int cell = isMoved && entry.IsPresent ? Slots.Prepare(entry) : 0;
        Record(old);
        if (isMoved && old.IsPresent)
        {
            Slots.Remove(old.Slot, _stamp);
        }

        if (isMoved && entry.IsPresent)
        {
            Slots.Insert(entry, cell, _stamp);
        }
        else if (entry.IsPresent)
        {
            Slots.Replace(entry, _stamp);
        }
    }

    private void Record(in TableEntry<TKey, TValue> old)
    {
        int epochStart = _stamp - (_stamp % EpochWrites);
        bool endsEpoch = _stamp + 1 - epochStart == EpochWrites;
        bool isFirstInEpoch = !old.IsPresent || Slots.StampOf(old.Slot) <= epochStart;
        TableChange<TKey, TValue> tail = new();
        TableChange<TKey, TValue>? sparseTail = (_sparseTail is null ? endsEpoch : isFirstInEpoch) ? new() : _sparseTail;
        if (sparseTail != _sparseTail)
        {
            _sparseTail?.Fill(old, sparseTail!);
        }

        _tail!.Fill(old, endsEpoch ? sparseTail! : tail);
        (_stamp, _tail, _sparseTail) = (_stamp + 1, tail, sparseTail);
    }
}
