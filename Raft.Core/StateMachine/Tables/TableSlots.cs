using System.Numerics;

namespace Raft.Core.StateMachine.Tables;

/// <summary>
/// The newest entries of a table in the order of insertion, with a hash index. One writer at a time changes them in place, and readers take
/// no lock. A slot belongs to one key for good, and has the number of the write that changed it last: its stamp.
/// </summary>
/// <remarks>
/// The writer stores a slot's stamp before its contents, and a reader loads the stamp after them. So a reader that has copied any part of a
/// later write also sees that write's stamp, and discards the copy. A slot is complete before the index or <see cref="Used"/> shows it. An
/// array that was replaced by a larger one stays as it was, which is recent enough for every reader that still has it.
/// </remarks>
internal sealed class TableSlots<TKey, TValue>
    where TKey : notnull
{
    private const int ChunkBits = 12;
    private const int ChunkLength = 1 << ChunkBits;
    private const int Removed = 1;

    /// <summary>Chunks let the table grow without copying its entries. Only the first one starts short.</summary>
    private volatile Slot[][] _chunks;

    /// <summary>Linear probing. A cell is 0, or 1 more than the slot that a key had last.</summary>
    private volatile int[] _index;
    private volatile int _used;

    public TableSlots(int capacity)
    {
        _chunks = [new Slot[Math.Clamp(capacity, 2, ChunkLength)]];
        _index = new int[BitOperations.RoundUpToPowerOf2((uint)(capacity + (capacity / 2) + 4))];
    }

    /// <summary>The number of slots, including those of removed entries. It is also the slot of the next new entry.</summary>
    public int Used => _used;

    /// <summary>Looks a key up as it was after the write <paramref name="stamp"/>.</summary>
    /// <returns>False if a later write may have changed this key. If none has, the key is absent.</returns>
    public bool TryFind(TKey key, int hash, int stamp, out TableEntry<TKey, TValue> entry)
    {
        bool isCertain = true;
        int[] index = _index;
        for (int cell = hash & (index.Length - 1); Volatile.Read(ref index[cell]) - 1 is >= 0 and var slot; cell = After(cell, index))
        {
            if (At(slot).Hash != hash)
            {
                continue;
            }

            if (!TryRead(slot, stamp, out entry))
            {
                isCertain = false;
            }
            else if (entry.HasKey(key, hash))
            {
                return true;
            }
        }

        entry = TableEntry<TKey, TValue>.Absent(key, hash);
        return isCertain;
    }

    /// <summary>Returns false if a write after <paramref name="stamp"/> has changed the slot. The entry may then be torn.</summary>
    public bool TryRead(int slot, int stamp, out TableEntry<TKey, TValue> entry)
    {
        ref Slot stored = ref At(slot);
        (TKey key, TValue value) = (stored.Key, stored.Value);
        Volatile.ReadBarrier();
        int state = Volatile.Read(ref stored.State);
        entry = new(key, value, stored.Hash, (state & Removed) == 0 ? slot : -1);
        return state >> 1 <= stamp;
    }

    /// <summary>Only the writer may call it.</summary>
    public int StampOf(int slot) => At(slot).State >> 1;

    /// <summary>The first slot from this one on whose entry is not removed. Only the writer may call it.</summary>
    public int SkipRemoved(int slot)
    {
        while (slot < _used && (At(slot).State & Removed) != 0)
        {
            slot++;
        }

        return slot;
    }

    /// <summary>Does the part of moving a key to another slot that can fail, and returns the cell for <see cref="Insert"/>.</summary>
    public int Prepare(in TableEntry<TKey, TValue> entry)
    {
        Reserve();
        int[] index = _index;
        int cell = entry.Hash & (index.Length - 1);
        while (index[cell] > 0 && !(At(index[cell] - 1).Hash == entry.Hash && entry.HasKey(At(index[cell] - 1).Key, entry.Hash)))
        {
            cell = After(cell, index);
        }

        return cell;
    }

    /// <summary>Stores an entry in the next free slot, or in one that its key had before.</summary>
    public void Insert(in TableEntry<TKey, TValue> entry, int cell, int stamp)
    {
        if (entry.Slot == _used)
        {
            At(entry.Slot).Hash = entry.Hash;
        }

        Replace(entry, stamp);
        _used = Math.Max(_used, entry.Slot + 1);
        Volatile.Write(ref _index[cell], entry.Slot + 1);
    }

    public void Replace(in TableEntry<TKey, TValue> entry, int stamp)
    {
        ref Slot stored = ref BeginWrite(entry.Slot, stamp << 1);
        (stored.Key, stored.Value) = (entry.Key, entry.Value);
    }

    public void Remove(int slot, int stamp) => BeginWrite(slot, (stamp << 1) | Removed).Value = default!;

    private static int After(int cell, int[] index) => (cell + 1) & (index.Length - 1);

    private ref Slot At(int slot) => ref _chunks[slot >> ChunkBits][slot & (ChunkLength - 1)];

    private ref Slot BeginWrite(int slot, int state)
    {
        ref Slot stored = ref At(slot);
        Volatile.Write(ref stored.State, state);
        Volatile.WriteBarrier();
        return ref stored;
    }

    /// <summary>Makes room for one more slot.</summary>
    private void Reserve()
    {
        (int chunk, Slot[][] chunks) = (_used >> ChunkBits, _chunks);
        if (chunk == chunks.Length)
        {
            _chunks = [.. chunks, new Slot[ChunkLength]];
        }
        else if (chunk == 0 && chunks[0] is var first && _used == first.Length)
        {
            Array.Resize(ref first, Math.Min(2 * _used, ChunkLength));
            _chunks = [first];
        }

        if (3L * _used >= 2L * _index.Length)
        {
            GrowIndex();
        }
    }

    private void GrowIndex()
    {
        int[] larger = new int[2 * _index.Length];
        foreach (int content in _index)
        {
            if (content > 0)
            {
                int cell = At(content - 1).Hash & (larger.Length - 1);
                while (larger[cell] > 0)
                {
                    cell = After(cell, larger);
                }

                larger[cell] = content;
            }
        }

        _index = larger;
    }

    private struct Slot
    {
        public TKey Key;
        public TValue Value;
        public int Hash;

        /// <summary>Twice the stamp, and the bit <see cref="Removed"/>.</summary>
        public int State;
    }
}
