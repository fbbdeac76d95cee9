using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine;

/// <summary>
/// Refuses types that JSON would change without an error. Every replica loses the same data in a snapshot, so no checksum would notice.
/// This applies to commands and replies too. <see cref="StateShape"/> holds a state to the narrower list of supported shapes.
/// </summary>
internal static class JsonContract
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Each copy builds its own metadata, which is slow.</summary>
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> Copies = [];

    /// <summary>Copies the options, so that they include public fields, such as those of a tuple, and check each type.</summary>
    public static JsonSerializerOptions Harden(JsonSerializerOptions json) =>
        Copies.GetValue(json, static original => Copy(original, Check));

    /// <summary>Checks several types at once, so that one error names all of their problems.</summary>
    /// <exception cref="NotSupportedException">The options have no metadata for a type, or JSON would lose a part of it.</exception>
    public static void Require(JsonSerializerOptions json, Type command, Type reply, Type? state = null)
    {
        Type[] types = state is null ? [command, reply] : [state, command, reply];
        try
        {
            Array.ForEach(types, type => Harden(json).GetTypeInfo(type));
        }
        catch (NotSupportedException first)
        {
            List<string> losses = [];
            JsonSerializerOptions collecting = Copy(json, info => losses.AddRange(FindLosses(info)));
            Array.ForEach(types, type => collecting.GetTypeInfo(type));
            IEnumerable<ShapeProblem> others = state is null ? [] : StateShape.Of(collecting.GetTypeInfo(state)).Problems;
            throw new NotSupportedException(string.Join('\n', losses.Union(others.Select(static problem => problem.Text))), first);
        }
    }

    /// <summary>The fields of a type and its base types that are not marked as ignored, each with the name of its member.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A field that trimming hides is only left unchecked.")]
    public static List<(FieldInfo Field, string Member)> FieldsOf(Type type)
    {
        List<(FieldInfo, string)> fields = [];
        foreach (FieldInfo field in type.GetFields(Declared))
        {
            string member = MemberOf(field.Name);
            if (!IsIgnored(field) && !IsIgnored(Array.Find(type.GetProperties(Declared), property => property.Name == member)))
            {
                fields.Add((field, member));
            }
        }

        return type.BaseType is { } parent ? [.. fields, .. FieldsOf(parent)] : fields;
    }

    /// <summary>Whether a type adds fields to a collection of .NET. JSON stores only the items.</summary>
    public static bool ExtendsCollection(Type type) =>
        type.BaseType is { } parent
        && !SupportedTypes.IsFromDotNet(type)
        && parent.IsAssignableTo(typeof(IEnumerable))
        && (FieldsOf(type).Count > FieldsOf(parent).Count || ExtendsCollection(parent));

    private static JsonSerializerOptions Copy(JsonSerializerOptions json, Action<JsonTypeInfo> check)
    {
        IJsonTypeInfoResolver resolver = json.TypeInfoResolver
            ?? throw new NotSupportedException("The JSON options have no TypeInfoResolver. Start from JsonSerializerOptions.Default.");

        // Sessions are evicted by the size of replies, so an indented one must be as long on Windows as elsewhere.
        var copy = new JsonSerializerOptions(json)
        {
            IncludeFields = true,
            NewLine = "\n",
            TypeInfoResolver = resolver.WithAddedModifier(check),
        };

        // Only read-only options resolve the types of a type's members at once.
        copy.MakeReadOnly();
        return copy;
    }

    private static void Check(JsonTypeInfo info)
    {
        if (FindLosses(info).FirstOrDefault() is { } loss)
        {
            throw new NotSupportedException(loss);
        }

        if (info is { Kind: JsonTypeInfoKind.Object, Type: { IsSealed: false } type })
        {
            info.OnSerializing += value => RequireDeclared(value.GetType(), type);
        }

        // A table has a dictionary's interface, so options that prefer to populate members would make JSON try that.
        foreach (JsonPropertyInfo table in info.Properties.Where(static property => SupportedTypes.IsTable(property.PropertyType)))
        {
            if ((info.PreferredPropertyObjectCreationHandling ?? info.Options.PreferredObjectCreationHandling) != default)
            {
                table.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
            }
        }
    }

    private static IEnumerable<string> FindLosses(JsonTypeInfo info)
    {
        Type type = info.Type;
        if (info.Kind == JsonTypeInfoKind.Enumerable && IsStack(type))
        {
            yield return $"JSON reverses the order of {type}. Use a list instead.";
        }

        if (info.ElementType == typeof(object))
        {
            yield return $"JSON would not restore the items of {type} with their types. Declare their type.";
        }

        if (info.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(type) is not null)
        {
            yield break;
        }

        foreach (JsonPropertyInfo untyped in info.Properties.Where(IsUntyped))
        {
            yield return $"JSON would not restore {type.Name}.{untyped.Name} with its type. Declare that type.";
        }

        foreach (string member in FindLostMembers(info))
        {
            yield return $"JSON would not restore {type.Name}.{member}. Make it a public property with a public init accessor or a "
                + "constructor parameter, or mark it [JsonInclude]. If it is computed from other members, mark it [JsonIgnore].";
        }
    }

    private static bool IsStack(Type type) => type.Name is "ImmutableStack`1" or "IImmutableStack`1" or "Stack`1" or "ConcurrentStack`1";

    private static bool IsUntyped(JsonPropertyInfo property) =>
        property is { Get: not null, CustomConverter: null } && property.PropertyType == typeof(object);

    private static void RequireDeclared(Type actual, Type declared)
    {
        if (actual != declared)
        {
            throw new NotSupportedException($"JSON would store {actual.Name} as {declared.Name}. List it there with [JsonDerivedType].");
        }
    }

    /// <summary>Each field must belong to a member that JSON restores, or to one that is marked as ignored.</summary>
    private static IEnumerable<string> FindLostMembers(JsonTypeInfo info)
    {
        var restored = info
            .Properties.Where(static property => property.Set is not null || property.AssociatedParameter is not null)
            .Select(static property => MemberOf((property.AttributeProvider as MemberInfo)?.Name ?? property.Name))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return FieldsOf(info.Type).Select(static field => field.Member).Where(member => !restored.Contains(member));
    }

    /// <summary>The name without what the compiler or a naming convention adds to a field's.</summary>
    private static string MemberOf(string field) =>
        field switch
        {
            ['<', ..] => field[1..field.IndexOf('>', StringComparison.Ordinal)],
            ['m', '_', .. var name] => name,
            _ => field.TrimStart('_'),
        };

    private static bool IsIgnored(MemberInfo? member) =>
        member?.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };
}
