using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using static Raft.Core.StateMachine.Shapes.SupportedTypes;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>
/// Finds the members that JSON reads by the time zone or the culture of the machine. They are only named: reading them in another way
/// would change what an existing log replays to.
/// </summary>
internal sealed class MachineDependence(JsonSerializerOptions json)
{
    private readonly HashSet<(Type, string)> _visited = [];
    private readonly List<ShapeProblem> _problems = [];

    /// <summary>Nodes read the type from JSON, which gives each collection its comparer. They never read a reply.</summary>
    private bool IsRead { get; init; } = true;

    /// <summary>The collections of the initial state, whose comparers a restore keeps.</summary>
    private Dictionary<(string Name, Type Type), object> Initial { get; init; } = [];

    public static List<ShapeProblem> FindProblems(object initial, JsonTypeInfo state, Type command, Type reply)
    {
        var inState = new MachineDependence(state.Options)
        {
            Initial = SnapshotReader.TryFingerprint(initial, state)?.FindKeyedCollections() ?? [],
        };
        var inCommand = new MachineDependence(state.Options);
        var inReply = new MachineDependence(state.Options) { IsRead = false };
        inState.Visit(state.Type, StateShape.Root);
        inCommand.Visit(command, "Command");
        inReply.Visit(reply, "Reply");
        return [.. inState._problems.Union(inCommand._problems).Union(inReply._problems)];
    }

    private static bool IsKeyedBy(JsonTypeInfo collection, Type part) =>
        (collection.KeyType ?? (IsKeyed(collection.Type) ? collection.ElementType : null)) is { } key && Has(key, part);

    private static bool Has(Type key, Type part) =>
        key == part || (key.IsAssignableTo(typeof(ITuple)) && key.GenericTypeArguments.Any(item => Has(item, part)));

    private static bool IsCultural(object? comparer) =>
        comparer is IEqualityComparer<string?> text && StringComparer.IsWellKnownCultureAwareComparer(text, out _, out _);

    /// <param name="type">The type of the member, or of its items or keys.</param>
    /// <param name="member">The member's name.</param>
    /// <param name="property">The member, if it has this type itself.</param>
    private void Visit(Type? type, string member, JsonPropertyInfo? property = null)
    {
        if (type is null || !_visited.Add((type, member)) || !json.TryGetTypeInfo(type, out JsonTypeInfo? info) || HasCustomConverter(info))
        {
            return;
        }

        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            Visit(underlying, member);
            return;
        }

        if (type == typeof(DateTime))
        {
            Report(
                $"{member} uses DateTime, which JSON converts to the node's time zone if it is local or has an offset. "
                    + "Replace it with DateTimeOffset.",
                "time zone"
            );
        }
        else if (IsRead && IsKeyedBy(info, typeof(Uri)))
        {
            Report(
                $"{member} has keys of type Uri, whose host names are normalized only where ICU is used. Use strings as keys.",
                "globalization mode"
            );
        }
        else if (IsRead && IsKeyedBy(info, typeof(string)) && ComparesByCulture(info, member, property))
        {
            Report(
                $"{member} compares strings by culture. Give it an ordinal comparer, such as StringComparer.Ordinal, in the initial "
                    + "state or in its owner's constructor.",
                "culture or ICU version"
            );
        }

        Visit(info.KeyType, member);
        Visit(info.ElementType, member);
        foreach (
            JsonPropertyInfo inner in info.Properties.Where(static inner => StateShape.IsStored(inner) && inner.CustomConverter is null)
        )
        {
            Visit(inner.PropertyType, StateShape.MemberName(inner), inner);
        }

        foreach (JsonDerivedType derived in info.PolymorphismOptions?.DerivedTypes ?? [])
        {
            Visit(derived.DerivedType, member);
        }
    }

    private bool ComparesByCulture(JsonTypeInfo collection, string member, JsonPropertyInfo? property)
    {
        object? sample = Initial.GetValueOrDefault((member, collection.Type)) ?? (property is null ? null : ReadEmpty(property));
        object? comparer = sample is null ? null : Comparers.Of(sample);
        return IsCultural(comparer) || (IsSorted(sample?.GetType() ?? collection.Type) && Comparers.IsDefault(comparer));
    }

    /// <summary>The collection that the owner's constructor makes of an empty one; <c>null</c> if it accepts no blank owner.</summary>
    private object? ReadEmpty(JsonPropertyInfo property)
    {
        try
        {
            JsonTypeInfo owner = Members.MemberDefaults.AllowBlanks(json).GetTypeInfo(property.DeclaringType);
            IEnumerable<string> collections =
                from other in owner.Properties
                where other is { CustomConverter: null, IsExtensionData: false }
                let kind = json.GetTypeInfo(other.PropertyType).Kind
                where kind is JsonTypeInfoKind.Dictionary or JsonTypeInfoKind.Enumerable
                select $"\"{JsonEncodedText.Encode(other.Name)}\":{(kind == JsonTypeInfoKind.Dictionary ? "{}" : "[]")}";
            return property.Get!(JsonSerializer.Deserialize($"{{{string.Join(',', collections)}}}", owner)!) as IEnumerable;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    private void Report(string text, string setting) => _problems.Add(new(PreventsRestore: false, text) { MachineSetting = setting });
}
