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
    private const int ChunkBits = 11;
    private const int ChunkLength = 1 << ChunkBits;
    private const int Removed = 1;

    /// <summary>Chunks let the table grow without copying its entries. Only the first one starts short.</summary>
    private volatile Chunk[] _chunks;

    /// <summary>Linear probing. A cell is 0, or 1 more than the slot that a key had last.</summary>
    private volatile int[] _index;
    private volatile int _used;

    public TableSlots(int capacity)
    {
        _chunks = [Chunk.Of(Math.Clamp(capacity, 2, ChunkLength))];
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
        Chunk chunk = _chunks[slot >> ChunkBits];
        ref Slot stored = ref chunk.Slots[slot & (ChunkLength - 1)];
        (TKey key, TValue value) = (stored.Key, chunk.Values[slot & (ChunkLength - 1)].Value);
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

    /// <summary>Adds a key that has never had a slot, before any reader knows these slots.</summary>
    public void Append(in TableEntry<TKey, TValue> entry)
    {
        Reserve();
        Insert(entry with { Slot = _used }, FindFreeCell(entry.Hash, _index), stamp: 0);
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
        // A slot that is used again gets the hash that it has, so readers see no change.
        At(entry.Slot).Hash = entry.Hash;
        Replace(entry, stamp);
        _used = Math.Max(_used, entry.Slot + 1);
        Volatile.Write(ref _index[cell], entry.Slot + 1);
    }

    public void Replace(in TableEntry<TKey, TValue> entry, int stamp)
    {
        ref Slot stored = ref Write(entry.Slot, stamp << 1, entry.Value);

        // A needless store would make the garbage collector scan the keys too.
        if (typeof(TKey).IsValueType || !ReferenceEquals(stored.Key, entry.Key))
        {
            stored.Key = entry.Key;
        }
    }

    public void Remove(int slot, int stamp) => Write(slot, (stamp << 1) | Removed, default!);

    private static int After(int cell, int[] index) => (cell + 1) & (index.Length - 1);

    private static int FindFreeCell(int hash, int[] index)
    {
        int cell = hash & (index.Length - 1);
        while (index[cell] > 0)
        {
            cell = After(cell, index);
        }

        return cell;
    }

    private ref Slot At(int slot) => ref _chunks[slot >> ChunkBits].Slots[slot & (ChunkLength - 1)];

    private ref Slot Write(int slot, int state, TValue value)
    {
        Chunk chunk = _chunks[slot >> ChunkBits];
        ref Slot stored = ref chunk.Slots[slot & (ChunkLength - 1)];
        Volatile.Write(ref stored.State, state);
        Volatile.WriteBarrier();
        chunk.Values[slot & (ChunkLength - 1)].Value = value;
        return ref stored;
    }

    /// <summary>Makes room for one more slot.</summary>
    private void Reserve()
    {
        Chunk[] chunks = _chunks;
        if (_used >> ChunkBits == chunks.Length)
        {
            _chunks = [.. chunks, Chunk.Of(ChunkLength)];
        }
        else if (chunks is [var first] && _used == first.Slots.Length)
        {
            Chunk larger = Chunk.Of(Math.Min(2 * _used, ChunkLength));
            first.Slots.CopyTo(larger.Slots, 0);
            first.Values.CopyTo(larger.Values, 0);
            _chunks = [larger];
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
                larger[FindFreeCell(At(content - 1).Hash, larger)] = content;
            }
        }

        _index = larger;
    }

    /// <summary>
    /// The values lie apart from the keys. Each garbage collection scans the memory around recently written references, and that is the
    /// largest cost of a large table.
    /// </summary>
    private readonly record struct Chunk(Slot[] Slots, Stored[] Values)
    {
        public static Chunk Of(int length) => new(new Slot[length], new Stored[length]);
    }

    /// <summary>An array of references would check the type of each value that is stored.</summary>
    private struct Stored
    {
        public TValue Value;
    }

    private struct Slot
    {
        public TKey Key;
        public int Hash;

        /// <summary>Twice the stamp, and the bit <see cref="Removed"/>.</summary>
        public int State;
    }
}
