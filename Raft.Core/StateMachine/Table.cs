using System.Collections.Immutable;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Raft.Core.StateMachine.Tables;

namespace Raft.Core.StateMachine;

/// <summary>
/// An immutable dictionary for the state of a <see cref="JsonStateMachine{TState, TCommand, TReply}"/>. It has the results, the exceptions
/// and the JSON of an <see cref="ImmutableDictionary{TKey, TValue}"/> with the default comparers, but is several times faster when it is
/// large. It enumerates its keys in the order in which they were added, also after a round trip through JSON. Thread-safe.
/// </summary>
/// <remarks>
/// Versions share one hash table, so changing the newest version takes constant time on average. Changing an older one first undoes the
/// later writes, or copies the table. A version that is kept holds the values that later writes replace, up to about as many as the table
/// has entries.
/// </remarks>
/// <typeparam name="TKey">Keys are compared by <see cref="EqualityComparer{T}.Default"/>.</typeparam>
/// <typeparam name="TValue">Values must be immutable.</typeparam>
[DebuggerDisplay("Count = {Count}")]
[SuppressMessage("Naming", "CA1710", Justification = "The name distinguishes it from the dictionaries of .NET.")]
[SuppressMessage("Design", "CA1000", Justification = "Empty is where the immutable collections of .NET have it.")]
public sealed partial class Table<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    /// <summary><c>null</c> for an empty table. A write may replace it with an equal version, which the next write finds nearer.</summary>
    private volatile TableVersion<TKey, TValue>? _version;

    private Table(TableVersion<TKey, TValue>? version) => _version = version;

    /// <summary>The table without entries.</summary>
    public static Table<TKey, TValue> Empty { get; } = new(null);

    /// <summary>The number of entries.</summary>
    public int Count => _version?.Count ?? 0;

    /// <summary>Whether there are no entries.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>The keys, in the order in which they were added.</summary>
    public IEnumerable<TKey> Keys => Entries.Select(static entry => entry.Key);

    /// <summary>The values, in the order of their keys.</summary>
    public IEnumerable<TValue> Values => Entries.Select(static entry => entry.Value);

    /// <summary>Throws this table's exceptions, so that a failed command has the same reply on a node that uses either type.</summary>
    private static ImmutableDictionary<TKey, TValue> Reference => ImmutableDictionary<TKey, TValue>.Empty;

    private IEnumerable<TableEntry<TKey, TValue>> Entries => _version?.ListEntries() ?? [];

    /// <summary>The value of a key.</summary>
    /// <exception cref="KeyNotFoundException">The table does not have the key.</exception>
    public TValue this[TKey key] => TryGetValue(key, out TValue? value) ? value : Reference[key];

    /// <summary>Whether the table has a key.</summary>
    public bool ContainsKey(TKey key) => TryGetValue(key, out _);

    /// <summary>Gets the value of a key, or returns false.</summary>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        TableEntry<TKey, TValue> entry = Find(_version, key);
        value = entry.Value;
        return entry.IsPresent;
    }

    /// <summary>Returns a table in which the key has this value. If it has an equal one already, that stays.</summary>
    public Table<TKey, TValue> SetItem(TKey key, TValue value) => Write(key, new(key, value), mayReplace: true);

    /// <summary>Like <see cref="SetItem"/> for each pair.</summary>
    public Table<TKey, TValue> SetItems(IEnumerable<KeyValuePair<TKey, TValue>> items)
    {
        ArgumentNullException.ThrowIfNull(items);
        return WriteAll(items, mayReplace: true);
    }

    /// <summary>Returns a table that also has this entry.</summary>
    /// <exception cref="ArgumentException">The key has another value.</exception>
    public Table<TKey, TValue> Add(TKey key, TValue value) => Write(key, new(key, value), mayReplace: false);

    /// <summary>Like <see cref="Add"/> for each pair.</summary>
    /// <exception cref="ArgumentException">A key has another value.</exception>
    public Table<TKey, TValue> AddRange(IEnumerable<KeyValuePair<TKey, TValue>> pairs)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        return WriteAll(pairs, mayReplace: false);
    }

    /// <summary>Returns a table without this key.</summary>
    public Table<TKey, TValue> Remove(TKey key) => Write(key, pair: null, mayReplace: true);

    /// <summary>Returns a table without these keys, ignoring <c>null</c>. They may come from this table while it is enumerated.</summary>
    public Table<TKey, TValue> RemoveRange(IEnumerable<TKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return keys.Aggregate(this, static (table, key) => key is null ? table : table.Remove(key));
    }

    /// <summary>Returns <see cref="Empty"/>.</summary>
    [SuppressMessage("Performance", "CA1822", Justification = "Code that was written for an ImmutableDictionary calls it on an instance.")]
    public Table<TKey, TValue> Clear() => Empty;

    /// <summary>Enumerates the entries in the order in which their keys were added. Later writes do not affect it.</summary>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator()
    {
        foreach (TableEntry<TKey, TValue> entry in Entries)
        {
            yield return new(entry.Key, entry.Value);
        }
    }

    private static int HashOf(TKey key) =>
        key is null ? throw new ArgumentNullException(nameof(key)) : TableEntry<TKey, TValue>.HashOf(key);

    private static KeyValuePair<TKey, TValue> RequireKey(KeyValuePair<TKey, TValue> pair) =>
        pair.Key is null ? Reference.AddRange([pair]).Single() : pair;

    private static TableEntry<TKey, TValue> Find(TableVersion<TKey, TValue>? version, TKey key) =>
        version?.Find(key, HashOf(key)) ?? TableEntry<TKey, TValue>.Absent(key, HashOf(key));

    /// <summary>What a write stores; <c>null</c> if it changes nothing.</summary>
    private static KeyValuePair<TKey, TValue>? Merge(in TableEntry<TKey, TValue> old, KeyValuePair<TKey, TValue> pair, bool mayReplace)
    {
        if (!old.IsPresent)
        {
            return pair;
        }

        if (EqualityComparer<TValue>.Default.Equals(old.Value, pair.Value))
        {
            return null;
        }

        if (!mayReplace)
        {
            _ = Reference.Add(old.Key, old.Value).Add(pair.Key, pair.Value);
        }

        // Equal keys can have different JSON, such as times with different offsets. Equal strings cannot, so the new one need not survive.
        return typeof(TKey) == typeof(string) ? new(old.Key, pair.Value) : pair;
    }

    private static void Fill(TableStore<TKey, TValue> store, KeyValuePair<TKey, TValue> pair, bool mayReplace)
    {
        store.Slots.TryFind(pair.Key, HashOf(pair.Key), stamp: 0, out TableEntry<TKey, TValue> old);
        if (Merge(old, pair, mayReplace) is (var key, var value))
        {
            store.Fill(old with { Key = key, Value = value });
        }
    }

    private Table<TKey, TValue> WriteAll(IEnumerable<KeyValuePair<TKey, TValue>> pairs, bool mayReplace)
    {
        if (!IsEmpty)
        {
            return pairs.Aggregate(this, (table, pair) => table.Write(RequireKey(pair).Key, pair, mayReplace));
        }

        var store = new TableStore<TKey, TValue>(capacity: 0);
        foreach (KeyValuePair<TKey, TValue> pair in pairs)
        {
            Fill(store, RequireKey(pair), mayReplace);
        }

        return store.Slots.Used == 0 ? this : new(store.Share());
    }

    /// <summary>Sets a key, or removes it if there is no pair.</summary>
    private Table<TKey, TValue> Write(TKey key, KeyValuePair<TKey, TValue>? pair, bool mayReplace)
    {
        for (TableVersion<TKey, TValue>? version = _version; ; _version = version = version.MakeWritable())
        {
            TableEntry<TKey, TValue> old = Find(version, key);
            KeyValuePair<TKey, TValue>? stored = pair is null ? null : Merge(old, pair.Value, mayReplace);
            if (pair is null ? !old.IsPresent : stored is null)
            {
                return this;
            }

            if (pair is null && version!.Count == 1)
            {
                return Empty;
            }

            version ??= new TableStore<TKey, TValue>(capacity: 0).Share();
            if (version.Store.TryWrite(version, old, stored) is { } written)
            {
                return new(written);
            }
        }
    }
}
