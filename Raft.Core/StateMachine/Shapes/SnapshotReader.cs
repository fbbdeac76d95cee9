using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>Reads a typed state. JSON stores no comparers, so each member gets that of the initial state. Thread-safe.</summary>
internal sealed class SnapshotReader
{
    private readonly ConcurrentDictionary<(string Member, string Effect), bool> _warned = [];
    private readonly Dictionary<(string Name, Type Type), object> _templates;
    private readonly Action<ShapeProblem> _warn;
    private readonly JsonTypeInfo _withComparers;

    /// <param name="initial">The state before the first command.</param>
    /// <param name="type">Its metadata.</param>
    /// <param name="warn">Called once for each member whose comparer or text is not restored.</param>
    public SnapshotReader(object initial, JsonTypeInfo type, Action<ShapeProblem> warn)
    {
        (Type, _withComparers, _warn, _templates) = (type, type, warn, FindTemplates(initial, type));
        if (_templates.Count > 0)
        {
            var json = new JsonSerializerOptions(type.Options)
            {
                TypeInfoResolver = type.Options.TypeInfoResolver!.WithAddedModifier(KeepComparers),
            };
            json.MakeReadOnly();
            _withComparers = ConverterFor(StateShape.Root, type.Type) is { } root
                ? JsonMetadataServices.CreateValueInfo<object>(json, root)
                : json.GetTypeInfo(type.Type);
        }
    }

    /// <summary>The metadata that writes the state.</summary>
    public JsonTypeInfo Type { get; }

    public object? Read(Stream content) => JsonSerializer.Deserialize(content, _withComparers);

    public void ReportChangedComparer(string member) =>
        Warn(member, "is restored with another comparer. Normalize the keys instead, or set the comparer in its owner's constructor.");

    public void ReportInvalidText(string member) =>
        Warn(
            member,
            "has half of a surrogate pair, which a snapshot stores as U+FFFD. Cut text between characters, for example with StringInfo.",
            "have another text than the other nodes"
        );

    private static Dictionary<(string Name, Type Type), object> FindTemplates(object initial, JsonTypeInfo type)
    {
        try
        {
            return new StateFingerprint(initial, type, CancellationToken.None).FindCustomCollections();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The node still starts. VerifiedSnapshot.FindProblems meets the same error, and reports it.
            return [];
        }
    }

    private void KeepComparers(JsonTypeInfo owner)
    {
        foreach (JsonPropertyInfo property in owner.Properties)
        {
            // JSON does not apply these attributes through a converter.
            if (property is { CustomConverter: null, NumberHandling: null, ObjectCreationHandling: null } && owner.NumberHandling is null)
            {
                property.CustomConverter = ConverterFor(StateShape.MemberName(property), property.PropertyType);
            }
        }
    }

    private ComparerConverter? ConverterFor(string member, Type type) =>
        _templates.TryGetValue((member, type), out object? template)
            ? ComparerConverter.TryCreate(type, template, () =>
                Warn(member, "is restored without its comparer, which would merge keys. Remove the duplicates and set it in a command.")
            )
            : null;

    private void Warn(string member, string text, string effect = "compare its keys differently from the other nodes")
    {
        if (_warned.TryAdd((member, effect), true))
        {
            _warn(new(PreventsRestore: false, $"{member} {text}") { RestartEffect = effect });
        }
    }
}
