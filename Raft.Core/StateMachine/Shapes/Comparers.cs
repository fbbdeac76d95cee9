using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>Reads the comparer of a dictionary or set, which JSON does not store. Thread-safe.</summary>
internal static class Comparers
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo?> Properties = [];

    /// <summary>The comparer, or <c>null</c> if it acts like the default.</summary>
    public static object? FindCustom(object collection) =>
        Of(collection) is { } comparer && (comparer == StringComparer.Ordinal ? SortsByCulture(collection) : !IsDefault(comparer))
            ? comparer
            : null;

    public static object? Of(object collection) => Properties.GetOrAdd(collection.GetType(), FindProperty)?.GetValue(collection);

    public static bool IsDefault(object? comparer) =>
        comparer?.GetType()
            is null
                or { Namespace: "System.Collections.Generic", Name: not ("ComparisonComparer`1" or "DelegateEqualityComparer`1") };

    /// <summary>Whether the default comparer of such a collection would sort strings by culture.</summary>
    private static bool SortsByCulture(object collection) =>
        SupportedTypes.IsSorted(collection.GetType()) && Comparer<string>.Default.Compare("a", "B") < 0;

    [DynamicDependency("KeyComparer", typeof(ImmutableDictionary<,>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableSortedDictionary<,>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableHashSet<>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableSortedSet<>))]
    [DynamicDependency("Comparer", typeof(Dictionary<,>))]
    [DynamicDependency("Comparer", typeof(SortedDictionary<,>))]
    [DynamicDependency("Comparer", typeof(HashSet<>))]
    [DynamicDependency("Comparer", typeof(SortedSet<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A comparer that trimming hides is only left unchecked.")]
    private static PropertyInfo? FindProperty(Type type) => type.GetProperty("KeyComparer") ?? type.GetProperty("Comparer");
}
