using System.Collections;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine.Pieces;

/// <summary>The object or collection of a state whose JSON is being written. A collection lists its items in step with that JSON.</summary>
internal sealed class StatePart
{
    private readonly SnapshotReader _reader;
    private readonly IEnumerator<DictionaryEntry>? _unread;

    private StatePart(object value, JsonTypeInfo info, string member, SnapshotReader reader)
    {
        (Value, Info, Member, _reader) = (value, info, member, reader);
        _unread = info.Kind == JsonTypeInfoKind.Object ? null : StateFingerprint.ListItems(value, info).GetEnumerator();
    }

    public object Value { get; }

    public JsonTypeInfo Info { get; }

    /// <summary>The name of the property that holds it, directly or in collections.</summary>
    public string Member { get; }

    public bool IsCollection => _unread is not null;

    /// <summary>The items that were read from the collection, and are not verified yet.</summary>
    public List<DictionaryEntry> Items { get; } = [];

    /// <summary>Returns <c>null</c> for a value that cannot be verified in pieces, as do the other methods that return a part.</summary>
    public static StatePart? OfRoot(object state, SnapshotReader reader) =>
        Of(state, reader.Type.Type, StateShape.Root, reader.FindComparer(StateShape.Root, reader.Type.Type), reader);

    public StatePart? OfProperty(string jsonName)
    {
        if (Info.Properties.FirstOrDefault(property => property.Name == jsonName) is not { Get: { } get, CustomConverter: null } property)
        {
            return null;
        }

        string member = StateShape.MemberName(property);
        StatePart? part = Of(get(Value), property.PropertyType, member, _reader.FindComparer(member, property.PropertyType), _reader);
        return part is { IsCollection: true } && !SnapshotReader.AcceptsConverter(Info, property) ? null : part;
    }

    /// <param name="position">Counted from the first of the <see cref="Items"/>.</param>
    public StatePart? OfItem(int position) =>
        TryRead(position + 1) ? Of(Items[position].Value, Info.ElementType!, Member, restoredComparer: null, _reader) : null;

    /// <summary>Reads on until there are that many <see cref="Items"/>. Returns false if the collection ends before.</summary>
    public bool TryRead(int count)
    {
        while (Items.Count < count && _unread!.MoveNext())
        {
            Items.Add(_unread.Current);
        }

        return Items.Count >= count;
    }

    private static StatePart? Of(object? value, Type declared, string member, object? restoredComparer, SnapshotReader reader)
    {
        if (
            value is null
            || !reader.Type.Options.TryGetTypeInfo(declared, out JsonTypeInfo? info)
            || SupportedTypes.HasCustomConverter(info)
        )
        {
            return null;
        }

        if (Nullable.GetUnderlyingType(declared) is { } underlying)
        {
            return Of(value, underlying, member, restoredComparer, reader);
        }

        if (info.Kind == JsonTypeInfoKind.Object)
        {
            return value.GetType() == declared
                ? new(value, info, member, reader)
                : Of(value, value.GetType(), member, restoredComparer, reader);
        }

        // Only a round trip of the whole collection shows what another comparer does to it.
        bool isPlain =
            SupportedTypes.IsCollection(declared)
            && info.PolymorphismOptions is null
            && (info.Kind == JsonTypeInfoKind.Enumerable || value is IDictionary)
            && (!SupportedTypes.IsKeyed(declared) || Equals(Comparers.FindCustom(value), restoredComparer));
        return isPlain ? new(value, info, member, reader) : null;
    }
}
