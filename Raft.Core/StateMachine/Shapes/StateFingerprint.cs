using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Consensus;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>
/// A hash for each member of a state, to compare it with a restored copy in the same process. It is computed from the objects, and so
/// includes what their JSON omits: subtypes, comparers and skipped values.
/// </summary>
internal sealed class StateFingerprint
{
    private readonly Dictionary<(string Name, Type Type), Member> _members = [];
    private readonly JsonSerializerOptions _json;
    private readonly CancellationToken _cancellation;

    /// <summary>Collections that are compared by identity, because their items were compared before.</summary>
    private readonly List<object> _verified;

    public StateFingerprint(object? state, JsonTypeInfo type, CancellationToken cancellationToken, List<object>? verified = null)
    {
        (_json, _cancellation, _verified) = (type.Options, cancellationToken, verified ?? []);

        // With a reference handler, the state may have cycles.
        Add(_json.ReferenceHandler is null ? state : null, GetMember(StateShape.Root, type.Type, depth: 0));
    }

    /// <summary>Covers some items of the collection that a member holds.</summary>
    public StateFingerprint(
        IEnumerable<DictionaryEntry> items,
        string name,
        JsonTypeInfo collection,
        List<object> verified,
        CancellationToken cancellationToken
    )
    {
        (_json, _cancellation, _verified) = (collection.Options, cancellationToken, verified);
        Member member = GetMember(name, collection.Type, depth: 0);
        ulong hash = HashItems(items, member);
        member.Sum += hash;
    }

    /// <summary>The pairs of a dictionary, or the items of another collection as values.</summary>
    public static IEnumerable<DictionaryEntry> ListItems(object collection, JsonTypeInfo type)
    {
        var pairs = type.Kind == JsonTypeInfoKind.Dictionary ? ((IDictionary)collection).GetEnumerator() : null;
        IEnumerator items = pairs ?? ((IEnumerable)collection).GetEnumerator();
        using var disposable = items as IDisposable;
        while (items.MoveNext())
        {
            yield return pairs?.Entry ?? new("", items.Current);
        }
    }

    /// <summary>The members whose collections all have the same custom comparer, each with one of those collections.</summary>
    public Dictionary<(string Name, Type Type), object> FindCustomCollections() =>
        _members
            .Where(static pair => pair.Value is { First.Comparer: not null, HasMixedComparers: false })
            .ToDictionary(static pair => pair.Key, static pair => pair.Value.First!.Value.Collection);

    /// <summary>The first set or dictionary of each member that has one.</summary>
    public Dictionary<(string Name, Type Type), object> FindKeyedCollections() =>
        _members
            .Where(static pair => pair.Value.First is not null)
            .ToDictionary(static pair => pair.Key, static pair => pair.Value.First!.Value.Collection);

    public IEnumerable<string> FindChangedComparers(StateFingerprint restored) =>
        from pair in _members
        where restored._members.TryGetValue(pair.Key, out Member? other) && other.ComparerSum != pair.Value.ComparerSum
        select pair.Value.Name;

    /// <summary>The members with half of a surrogate pair in a value or a key.</summary>
    public IEnumerable<string> FindInvalidText() => from member in _members.Values where member.HasInvalidText select member.Name;

    /// <summary>Describes the innermost member that differs; <c>null</c> if none does.</summary>
    public string? FindDifference(StateFingerprint restored)
    {
        foreach (((string, Type) key, Member member) in _members.OrderByDescending(static pair => pair.Value.Depth))
        {
            Member? other = restored._members.GetValueOrDefault(key);
            if (other is not null && member.Sum != other.Sum)
            {
                return $"{member.Name} is restored with another value, type or order. Check its constructor, comparer and JSON attributes.";
            }
        }

        return null;
    }

    private static ulong Combine(ulong first, ulong second) => ElectionTimer.Mix(ElectionTimer.Mix(first + 1) + second);

    /// <summary>JSON replaces half of a surrogate pair. That is only noted, so that a cut text cannot prevent snapshots.</summary>
    private static ulong HashScalar(object value, Member member)
    {
        object stored = value switch
        {
            string text when text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF') => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)),
            char letter when char.IsSurrogate(letter) => '\uFFFD',
            DateTime { Kind: DateTimeKind.Local } time => time.ToUniversalTime(),
            _ => value,
        };
        member.HasInvalidText |= !ReferenceEquals(stored, value) && value is string or char && !stored.Equals(value);
        return (uint)stored.GetHashCode();
    }

    /// <summary>Ignores the order of the bytes, because a converter may write a set.</summary>
    private static ulong HashJson(object value, JsonTypeInfo type)
    {
        ulong sum = 0;
        foreach (byte next in JsonSerializer.SerializeToUtf8Bytes(value, type))
        {
            sum += ElectionTimer.Mix(next);
        }

        return sum;
    }

    /// <summary>A default <c>ImmutableArray</c> cannot be enumerated, and has the hash code 0.</summary>
    public static bool IsDefaultArray(IEnumerable items) => items is ValueType and IStructuralEquatable && items.GetHashCode() == 0;

    private Member GetMember(string name, Type type, int depth) =>
        _members.GetValueOrDefault((name, type)) ?? (_members[(name, type)] = new(name, _json.GetTypeInfo(type), depth));

    private ulong Add(object? value, Member member)
    {
        ulong hash = value is null ? 0 : Combine(0, Hash(value, member));
        member.Sum += hash;
        return hash;
    }

    private ulong Hash(object value, Member member) =>
        member switch
        {
            { IsScalar: true } => HashScalar(value, member),
            { Underlying: { } type } => Add(value, member.Item ??= GetMember(member.Name, type, member.Depth + 1)),
            { Info.Kind: JsonTypeInfoKind.Object } => HashObject(value, member),
            _ when _verified.IndexOf(value) is >= 0 and var position => Combine(1, (ulong)position),
            { Info.Kind: JsonTypeInfoKind.Dictionary } => HashDictionary(value, member),
            { Info.Kind: JsonTypeInfoKind.Enumerable } when value is IEnumerable items => IsDefaultArray(items)
                ? 1
                : HashCollection(items, member),
            _ => HashJson(value, member.Info),
        };

    private ulong HashObject(object value, Member member)
    {
        Type type = value.GetType();
        if (type != member.Info.Type && _json.TryGetTypeInfo(type, out _))
        {
            return Add(value, GetMember(member.Name, type, member.Depth + 1));
        }

        ulong hash = (uint)type.GetHashCode();
        foreach ((Func<object, object?> get, Member property) in member.Properties ??= ListProperties(member))
        {
            hash = Combine(hash, Add(get(value), property));
        }

        return hash;
    }

    private (Func<object, object?>, Member)[] ListProperties(Member owner) =>
        [
            .. owner
                .Info.Properties.Where(static property =>
                    StateShape.IsStored(property) && property is { CustomConverter: null, IsExtensionData: false }
                )
                .Select(property => (property.Get!, GetMember(StateShape.MemberName(property), property.PropertyType, owner.Depth + 1))),
        ];

    /// <summary>The pairs of an application's own dictionary can be read only from a copy.</summary>
    private ulong HashDictionary(object value, Member member) =>
        (value as IDictionary ?? JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(value, member.Info), member.Info))
            is IDictionary pairs
            ? HashCollection(pairs, member)
            : HashJson(value, member.Info);

    private ulong HashCollection(object collection, Member member)
    {
        if (member.HasUnstoredFields)
        {
            throw new NotSupportedException($"{member.Name} has fields besides its items. Move them and the items into a record.");
        }

        if (member.IsKeyed)
        {
            object? comparer = Comparers.FindCustom(collection);
            member.ComparerSum += comparer?.GetType().GetHashCode() ?? 0;
            member.HasMixedComparers |= !Equals(comparer, (member.First ??= (collection, comparer)).Comparer);
        }

        return HashItems(ListItems(collection, member.Info), member);
    }

    private ulong HashItems(IEnumerable<DictionaryEntry> items, Member member)
    {
        member.Item ??= GetMember(member.Name, member.Info.ElementType!, member.Depth + 1);
        ulong hash = 0;
        foreach (DictionaryEntry entry in items)
        {
            _cancellation.ThrowIfCancellationRequested();
            ulong item = Combine(member.HasScalarKeys ? HashScalar(entry.Key, member) : 0, Add(entry.Value, member.Item));
            hash = member.IsOrdered ? Combine(hash, item) : hash + item;
        }

        return hash;
    }

    /// <summary>All values of one type that a property holds, directly or in collections.</summary>
    private sealed class Member(string name, JsonTypeInfo info, int depth)
    {
        public string Name => name;

        public JsonTypeInfo Info { get; } = info;

        public int Depth => depth;

        public Type? Underlying { get; } = SupportedTypes.HasCustomConverter(info) ? null : Nullable.GetUnderlyingType(info.Type);

        public bool IsScalar { get; } = IsPlainScalar(info);

        public bool HasScalarKeys { get; } = info.KeyType is { } key && IsPlainScalar(info.Options.GetTypeInfo(key));

        public bool IsKeyed { get; } = SupportedTypes.IsKeyed(info.Type);

        public bool IsOrdered { get; } = SupportedTypes.IsOrdered(info.Type);

        public bool HasUnstoredFields { get; } = JsonContract.ExtendsCollection(info.Type);

        public Member? Item { get; set; }

        public (Func<object, object?>, Member)[]? Properties { get; set; }

        public ulong Sum { get; set; }

        public long ComparerSum { get; set; }

        public (object Collection, object? Comparer)? First { get; set; }

        public bool HasInvalidText { get; set; }

        public bool HasMixedComparers { get; set; }

        private static bool IsPlainScalar(JsonTypeInfo info) =>
            SupportedTypes.IsScalar(info.Type) && !SupportedTypes.HasCustomConverter(info);
    }
}
