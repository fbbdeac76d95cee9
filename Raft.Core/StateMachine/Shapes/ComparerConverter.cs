using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>
/// Reads a set or a dictionary with the type and the comparer of a template. It uses reflection, because Native AOT cannot instantiate a
/// generic converter at run time. Thread-safe.
/// </summary>
internal sealed class ComparerConverter(Type declared, Func<object> createEmpty, MethodInfo add, Action onEqualKeys) : JsonConverter<object>
{
    /// <summary>Returns <c>null</c> for a collection to which nothing can be added, such as a frozen one.</summary>
    /// <param name="declared">The type of the member.</param>
    /// <param name="template">A collection with a custom comparer.</param>
    /// <param name="onEqualKeys">Called if that comparer would merge two keys. The collection then gets the default comparer.</param>
    [DynamicDependency("Add", typeof(ImmutableDictionary<,>))]
    [DynamicDependency("Clear", typeof(ImmutableDictionary<,>))]
    [DynamicDependency("Add", typeof(ImmutableSortedDictionary<,>))]
    [DynamicDependency("Clear", typeof(ImmutableSortedDictionary<,>))]
    [DynamicDependency("Add", typeof(ImmutableHashSet<>))]
    [DynamicDependency("Clear", typeof(ImmutableHashSet<>))]
    [DynamicDependency("Add", typeof(ImmutableSortedSet<>))]
    [DynamicDependency("Clear", typeof(ImmutableSortedSet<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "If trimming hides a method, the lost comparer is reported.")]
    public static ComparerConverter? TryCreate(Type declared, object template, Action onEqualKeys)
    {
        Type type = template.GetType();
        MethodInfo? add = type.GetMethod("Add", type.GenericTypeArguments) ?? type.GetMethod("TryAdd", type.GenericTypeArguments);
        if (!SupportedTypes.IsFromDotNet(type) || add is null)
        {
            return null;
        }

        if (add.ReturnType == type)
        {
            return type.GetMethod("Clear")?.Invoke(template, null) is { } empty ? new(declared, () => empty, add, onEqualKeys) : null;
        }

        object comparer = Comparers.FindCustom(template)!;
        return type.GetConstructor([comparer.GetType()]) is { } constructor
            ? new(declared, () => constructor.Invoke([comparer]), add, onEqualKeys)
            : null;
    }

    public override bool CanConvert(Type typeToConvert) => typeToConvert == declared;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        JsonTypeInfo info = options.GetTypeInfo(declared);
        Utf8JsonReader start = reader;
        object collection = createEmpty();
        foreach (object?[] item in ReadItems(ref reader, info))
        {
            object? result = collection is IDictionary pairs && pairs.Contains(item[0]!) ? false : add.Invoke(collection, item);
            if (result is false || result == collection)
            {
                onEqualKeys();
                return JsonSerializer.Deserialize(ref start, info);
            }

            // An immutable collection returns its successor.
            collection = result as IEnumerable ?? collection;
        }

        return collection;
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, options.GetTypeInfo(declared));

    /// <summary>The arguments of each addition. They bypass the default comparer, which may merge strings or reject records.</summary>
    private static List<object?[]> ReadItems(ref Utf8JsonReader reader, JsonTypeInfo info)
    {
        if (info.KeyType is { } key && (key != typeof(string) || SupportedTypes.HasCustomConverter(info.Options.GetTypeInfo(key))))
        {
            var pairs = (IDictionary)JsonSerializer.Deserialize(ref reader, info)!;
            return [.. pairs.Keys.Cast<object>().Select(name => new[] { name, pairs[name] })];
        }

        if (reader.TokenType != (info.KeyType is null ? JsonTokenType.StartArray : JsonTokenType.StartObject))
        {
            throw new JsonException();
        }

        JsonTypeInfo value = info.Options.GetTypeInfo(info.ElementType!);
        List<object?[]> items = [];
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            items.Add(
                info.KeyType is null
                    ? [JsonSerializer.Deserialize(ref reader, value)]
                    : [reader.GetString(), JsonSerializer.Deserialize(ref reader, value)]
            );
        }

        return items;
    }
}
