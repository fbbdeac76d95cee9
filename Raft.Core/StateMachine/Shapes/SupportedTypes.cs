using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>The types of .NET and of this library that cannot be changed in place, and that JSON restores.</summary>
internal static class SupportedTypes
{
    private static readonly HashSet<Type> Scalars =
    [
        typeof(string),
        typeof(decimal),
        typeof(Half),
        typeof(Int128),
        typeof(UInt128),
        typeof(Guid),
        typeof(DateTime),
        typeof(DateTimeOffset),
        typeof(DateOnly),
        typeof(TimeOnly),
        typeof(TimeSpan),
        typeof(Uri),
        typeof(Version),
    ];

    private static readonly HashSet<Type> Containers =
    [
        typeof(Table<,>),
        typeof(ImmutableArray<>),
        typeof(ImmutableList<>),
        typeof(ImmutableQueue<>),
        typeof(ImmutableHashSet<>),
        typeof(ImmutableSortedSet<>),
        typeof(ImmutableDictionary<,>),
        typeof(ImmutableSortedDictionary<,>),
        typeof(IImmutableList<>),
        typeof(IImmutableQueue<>),
        typeof(IImmutableSet<>),
        typeof(IImmutableDictionary<,>),
        typeof(IEnumerable<>),
        typeof(IReadOnlyCollection<>),
        typeof(IReadOnlyList<>),
        typeof(IReadOnlyDictionary<,>),
        typeof(ReadOnlyMemory<>),
        typeof(JsonElement),
        typeof(JsonDocument),
    ];

    /// <summary>Scalars have value equality, and can be the keys of a dictionary.</summary>
    public static bool IsScalar(Type type) =>
        (type.IsPrimitive && type != typeof(nint) && type != typeof(nuint)) || type.IsEnum || Scalars.Contains(type);

    public static bool Contains(Type type) =>
        IsScalar(type) || Containers.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type);

    public static bool IsCollection(Type type) => type.IsGenericType && Contains(type) && type.IsAssignableTo(typeof(IEnumerable));

    public static bool IsTable(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Table<,>);

    public static bool IsFromDotNet(Type type) => type.IsArray || type.Namespace?.Split('.') is ["System", ..];

    public static bool HasCustomConverter(JsonTypeInfo info) => info.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    public static bool IsMutableCollection(Type type) =>
        type.IsArray
        || (
            IsFromDotNet(type)
            && type.IsAssignableTo(typeof(IEnumerable))
            && !Contains(type)
            && !NameHas(type, "Immutable", "Frozen", "ReadOnly")
        );

    /// <summary>Whether a collection finds its items with a comparer. Native AOT may trim the interfaces that would tell.</summary>
    public static bool IsKeyed(Type type) =>
        IsFromDotNet(type) ? NameHas(type, "Set", "Dictionary", "Sorted", "Hashtable") : type.BaseType is { } parent && IsKeyed(parent);

    public static bool IsSorted(Type type) =>
        IsFromDotNet(type) ? NameHas(type, "Sorted") : type.BaseType is { } parent && IsSorted(parent);

    /// <summary>Whether the order of a collection is data, and does not follow from a comparer.</summary>
    public static bool IsOrdered(Type type) => IsFromDotNet(type) && (NameHas(type, "Ordered") || !(IsKeyed(type) || NameHas(type, "Bag")));

    public static string ReplacementFor(Type type) =>
        type switch
        {
            _ when type == typeof(byte[]) || type == typeof(Memory<byte>) => "ReadOnlyMemory<byte>",
            { IsArray: true } => "ImmutableArray",
            { Namespace: "System.Text.Json.Nodes" } => "JsonElement",
            _ when NameHas(type, "SortedSet") => "ImmutableSortedSet",
            _ when NameHas(type, "Sorted") => "ImmutableSortedDictionary",
            _ when NameHas(type, "Set") => "ImmutableHashSet",
            _ when IsKeyed(type) => "Table",
            _ when NameHas(type, "Queue") => "ImmutableQueue",
            _ => type.IsAssignableTo(typeof(IEnumerable)) ? "ImmutableList" : "an immutable record, a string or a number",
        };

    public static string NameOf(Type type) => type.Name.Split('`')[0];

    private static bool NameHas(Type type, params string[] words) =>
        !type.IsArray && words.Any(word => type.Name.Contains(word, StringComparison.Ordinal));
}
