using System.Collections;
using System.ComponentModel;
using System.Text.Json.Serialization;
using Raft.Core.StateMachine.Tables;

namespace Raft.Core.StateMachine;

// The serializer streams a type as a dictionary only if it has a public constructor and the mutable interface. A converter would hold the
// whole JSON in memory. The interfaces therefore fill a new table while the serializer reads it, and refuse every other change.
public sealed partial class Table<TKey, TValue> : IDictionary<TKey, TValue>, IDictionary, IJsonOnDeserializing, IJsonOnDeserialized
{
    private TableStore<TKey, TValue>? _loading;
    private bool _mayLoad;

    /// <summary>Creates an empty table for the JSON serializer.</summary>
    [Obsolete("Only the JSON serializer uses this constructor. Start from Empty, and keep what each change returns.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Table() => _mayLoad = true;

    bool ICollection<KeyValuePair<TKey, TValue>>.IsReadOnly => !_mayLoad;

    bool IDictionary.IsReadOnly => true;

    bool IDictionary.IsFixedSize => true;

    bool ICollection.IsSynchronized => true;

    object ICollection.SyncRoot => this;

    ICollection<TKey> IDictionary<TKey, TValue>.Keys => Keys.ToList().AsReadOnly();

    ICollection<TValue> IDictionary<TKey, TValue>.Values => Values.ToList().AsReadOnly();

    ICollection IDictionary.Keys => Keys.ToList().AsReadOnly();

    ICollection IDictionary.Values => Values.ToList().AsReadOnly();

    TValue IDictionary<TKey, TValue>.this[TKey key]
    {
        get => this[key];
        set => Load(key, value);
    }

    object? IDictionary.this[object key]
    {
        get => key is TKey typed && TryGetValue(typed, out TValue? value) ? value : null;
        set => throw Immutable();
    }

    void IJsonOnDeserializing.OnDeserializing() => _loading = _mayLoad ? new(capacity: 0) : throw Immutable();

    void IJsonOnDeserialized.OnDeserialized()
    {
        if (_loading is { } store)
        {
            (_loading, _mayLoad, _version) = (null, false, store.Slots.Used == 0 ? null : store.Share());
        }
    }

    /// <summary>With <c>AllowDuplicateProperties</c> off, the serializer asks for each key before it adds it.</summary>
    bool IDictionary<TKey, TValue>.ContainsKey(TKey key) => _loading is null ? ContainsKey(key) : FindLoaded(key).IsPresent;

    void IDictionary<TKey, TValue>.Add(TKey key, TValue value) => Load(key, value);

    bool ICollection<KeyValuePair<TKey, TValue>>.Contains(KeyValuePair<TKey, TValue> item) =>
        TryGetValue(item.Key, out TValue? value) && EqualityComparer<TValue>.Default.Equals(value, item.Value);

    bool IDictionary.Contains(object key) => key is TKey typed && ContainsKey(typed);

    void ICollection<KeyValuePair<TKey, TValue>>.CopyTo(KeyValuePair<TKey, TValue>[] array, int arrayIndex)
    {
        ArgumentNullException.ThrowIfNull(array);
        Span<KeyValuePair<TKey, TValue>> rest = array.AsSpan(arrayIndex, Count);
        foreach (KeyValuePair<TKey, TValue> pair in this)
        {
            rest[0] = pair;
            rest = rest[1..];
        }
    }

    void ICollection.CopyTo(Array array, int index) => this.ToArray().CopyTo(array, index);

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    IDictionaryEnumerator IDictionary.GetEnumerator() => new UntypedEnumerator(GetEnumerator());

    bool IDictionary<TKey, TValue>.Remove(TKey key) => throw Immutable();

    void ICollection<KeyValuePair<TKey, TValue>>.Add(KeyValuePair<TKey, TValue> item) => throw Immutable();

    bool ICollection<KeyValuePair<TKey, TValue>>.Remove(KeyValuePair<TKey, TValue> item) => throw Immutable();

    void ICollection<KeyValuePair<TKey, TValue>>.Clear() => throw Immutable();

    void IDictionary.Add(object key, object? value) => throw Immutable();

    void IDictionary.Remove(object key) => throw Immutable();

    void IDictionary.Clear() => throw Immutable();

    /// <summary>It has the default message, like that of an immutable dictionary, because a failed command's reply contains it.</summary>
    private static NotSupportedException Immutable() => new();

    private TableEntry<TKey, TValue> FindLoaded(TKey key)
    {
        (_loading ?? throw Immutable()).Slots.TryFind(key, HashOf(key), stamp: 0, out TableEntry<TKey, TValue> entry);
        return entry;
    }

    /// <summary>A repeated key keeps its first spelling and gets its last value, as in the dictionaries of .NET.</summary>
    private void Load(TKey key, TValue value)
    {
        TableEntry<TKey, TValue> entry = FindLoaded(key) with { Value = value };
        _loading!.Fill(entry);
    }

    private sealed class UntypedEnumerator(IEnumerator<KeyValuePair<TKey, TValue>> pairs) : IDictionaryEnumerator
    {
        public DictionaryEntry Entry => new(Key, Value);

        public object Key => pairs.Current.Key;

        public object? Value => pairs.Current.Value;

        public object Current => Entry;

        public bool MoveNext() => pairs.MoveNext();

        public void Reset() => pairs.Reset();
    }
}
