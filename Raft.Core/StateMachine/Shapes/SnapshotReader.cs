using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Pieces;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>Reads a typed state. JSON stores no comparers, so each member gets that of the initial state. Thread-safe.</summary>
internal sealed class SnapshotReader
{
    private readonly ConcurrentDictionary<(string Member, string Effect), bool> _warned = [];
    private readonly Dictionary<(string Name, Type Type), object> _templates;
    private readonly Action<ShapeProblem> _warn;
    private readonly JsonTypeInfo _withComparers;
    private readonly Lazy<JsonSerializerOptions> _withPlaceholders;

    /// <param name="initial">The state before the first command.</param>
    /// <param name="type">Its metadata.</param>
    /// <param name="warn">Called once for each member whose comparer or text is not restored.</param>
    public SnapshotReader(object initial, JsonTypeInfo type, Action<ShapeProblem> warn)
    {
        (Type, _withComparers, _warn, _templates) = (type, type, warn, TryFingerprint(initial, type)?.FindCustomCollections() ?? []);
        _withPlaceholders = new(() => Modify(AcceptPlaceholders));
        if (_templates.Count > 0)
        {
            JsonSerializerOptions json = Modify(KeepComparers);
            _withComparers = ConverterFor(StateShape.Root, type.Type) is { } root
                ? JsonMetadataServices.CreateValueInfo<object>(json, root)
                : json.GetTypeInfo(type.Type);
        }
    }

    /// <summary>The metadata that writes the state.</summary>
    public JsonTypeInfo Type { get; }

    /// <summary>JSON does not apply some attributes through a converter.</summary>
    public static bool AcceptsConverter(JsonTypeInfo owner, JsonPropertyInfo property) =>
        property is { CustomConverter: null, NumberHandling: null, ObjectCreationHandling: null or JsonObjectCreationHandling.Replace }
        && owner.NumberHandling is null;

    /// <summary>Returns <c>null</c> for an initial state that cannot be stored.</summary>
    public static StateFingerprint? TryFingerprint(object initial, JsonTypeInfo type)
    {
        try
        {
            return new StateFingerprint(initial, type, CancellationToken.None);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The node still starts. VerifiedSnapshot.FindProblems meets the same error, and reports it.
            return null;
        }
    }

    public object? Read(Stream content) => JsonSerializer.Deserialize(content, _withComparers);

    /// <summary>Reads a part of a snapshot as a restore would.</summary>
    /// <param name="json">The text of the state, or of some items of a collection.</param>
    /// <param name="type">The type of the state or the collection.</param>
    /// <param name="isRoot">It is the state, which gets its own comparer.</param>
    /// <param name="originals">The collections that the text has as numbers.</param>
    public object? ReadPiece(ReadOnlySpan<byte> json, Type type, bool isRoot, IReadOnlyList<object> originals)
    {
        if (originals.Count == 0)
        {
            return JsonSerializer.Deserialize(json, isRoot ? _withComparers : _withComparers.Options.GetTypeInfo(type));
        }

        PlaceholderConverter.Originals = originals;
        try
        {
            return JsonSerializer.Deserialize(json, _withPlaceholders.Value.GetTypeInfo(type));
        }
        finally
        {
            PlaceholderConverter.Originals = null;
        }
    }

    /// <summary>The custom comparer that a restore gives a member; <c>null</c> if it gives none.</summary>
    public object? FindComparer(string member, Type type) =>
        ConverterFor(member, type) is null ? null : Comparers.FindCustom(_templates[(member, type)]);

    /// <summary>Describes how a restored copy differs from its original. If it does not, warns of its comparers.</summary>
    public string? Compare(StateFingerprint original, StateFingerprint restored)
    {
        foreach (string member in original.FindInvalidText())
        {
            ReportInvalidText(member);
        }

        if (original.FindDifference(restored) is { } difference)
        {
            return difference;
        }

        foreach (string member in original.FindChangedComparers(restored))
        {
            ReportChangedComparer(member);
        }

        return null;
    }

    private JsonSerializerOptions Modify(Action<JsonTypeInfo> modifier)
    {
        var json = new JsonSerializerOptions(Type.Options)
        {
            TypeInfoResolver = Type.Options.TypeInfoResolver!.WithAddedModifier(modifier),
        };
        json.MakeReadOnly();
        return json;
    }

    private void KeepComparers(JsonTypeInfo owner)
    {
        foreach (JsonPropertyInfo property in owner.Properties.Where(property => AcceptsConverter(owner, property)))
        {
            property.CustomConverter = ConverterFor(StateShape.MemberName(property), property.PropertyType);
        }
    }

    private void AcceptPlaceholders(JsonTypeInfo owner)
    {
        foreach (JsonPropertyInfo property in owner.Properties.Where(property => AcceptsConverter(owner, property)))
        {
            Type type = property.PropertyType;
            ComparerConverter? inner = ConverterFor(StateShape.MemberName(property), type);
            property.CustomConverter = SupportedTypes.IsCollection(Nullable.GetUnderlyingType(type) ?? type)
                ? new PlaceholderConverter(type, inner)
                : inner;
        }
    }

    private ComparerConverter? ConverterFor(string member, Type type) =>
        _templates.TryGetValue((member, type), out object? template)
            ? ComparerConverter.TryCreate(type, template, () =>
                Warn(member, "is restored without its comparer, which would merge keys. Remove the duplicates and set it in a command.")
            )
            : null;

    private void ReportChangedComparer(string member) =>
        Warn(member, "is restored with another comparer. Normalize the keys instead, or set the comparer in its owner's constructor.");

    private void ReportInvalidText(string member) =>
        Warn(
            member,
            "has half of a surrogate pair, which a snapshot stores as U+FFFD. Cut text between characters, for example with StringInfo.",
            "have another text than the other nodes"
        );

    private void Warn(string member, string text, string effect = "compare its keys differently from the other nodes")
    {
        if (_warned.TryAdd((member, effect), true))
        {
            _warn(new(PreventsRestore: false, $"{member} {text}") { RestartEffect = effect });
        }
    }
}
