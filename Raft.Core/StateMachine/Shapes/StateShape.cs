using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using static Raft.Core.StateMachine.Shapes.SupportedTypes;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>
/// Finds the members of a state type that are neither <see cref="SupportedTypes"/> nor immutable objects made of them. Thread-safe.
/// </summary>
internal sealed class StateShape
{
    public const string Root = "State";

    private static readonly ConditionalWeakTable<JsonTypeInfo, StateShape> Known = [];

    private readonly JsonSerializerOptions _json;
    private readonly HashSet<(Type, string)> _visited = [];
    private readonly OrderedDictionary<(string Member, bool PreventsRestore), ShapeProblem> _problems = [];

    private StateShape(JsonTypeInfo state)
    {
        _json = state.Options;
        Visit(state.Type, Root);
    }

    public IEnumerable<ShapeProblem> Problems => _problems.Values;

    /// <summary>Whether a command can change a state in place.</summary>
    public bool IsMutable { get; private set; }

    public static StateShape Of(JsonTypeInfo state) => Known.GetValue(state, static info => new(info));

    /// <summary>Whether a property is both written and read back, unlike one that is computed or ignored.</summary>
    public static bool IsStored(JsonPropertyInfo property) =>
        property.Get is not null && (property.Set is not null || property.AssociatedParameter is not null);

    public static string MemberName(JsonPropertyInfo property) =>
        $"{NameOf(property.DeclaringType)}.{(property.AttributeProvider as MemberInfo)?.Name ?? property.Name}";

    private static bool CanRead(JsonTypeInfo collection)
    {
        try
        {
            return JsonSerializer.Deserialize(collection.Kind == JsonTypeInfoKind.Dictionary ? "{}"u8 : "[]"u8, collection) is not null;
        }
        catch (Exception error) when (error is NotSupportedException or InvalidOperationException or JsonException)
        {
            return false;
        }
    }

    private static bool IsAssignable(JsonPropertyInfo property) =>
        property.AttributeProvider switch
        {
            FieldInfo field => !field.IsInitOnly,
            PropertyInfo { SetMethod: { } setter } => setter.ReturnParameter.GetRequiredCustomModifiers().Length == 0,
            _ => false,
        };

    private void Visit(Type type, string member)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (IsScalar(type) || !_visited.Add((type, member)) || !_json.TryGetTypeInfo(type, out JsonTypeInfo? info))
        {
            return;
        }

        if (HasCustomConverter(info))
        {
            VisitConverted(type, member);
        }
        else if (info.Kind == JsonTypeInfoKind.Object)
        {
            VisitObject(info, member);
        }
        else if (info.ElementType is { } item)
        {
            VisitCollection(info, member);
            Visit(item, member);
        }
        else if (!Contains(type))
        {
            bool isReadable = type == typeof(byte[]) || type == typeof(Memory<byte>) || type.Namespace == "System.Text.Json.Nodes";
            ReportType(type, member, preventsRestore: !isReadable);
        }
    }

    private void VisitCollection(JsonTypeInfo info, string member)
    {
        if (!Contains(info.Type))
        {
            IsMutable |= !IsFromDotNet(info.Type) || IsMutableCollection(info.Type);
            ReportType(info.Type, member, preventsRestore: !CanRead(info) || JsonContract.ExtendsCollection(info.Type));
        }

        if (info.KeyType is { } key && !IsScalar(key) && !HasCustomConverter(_json.GetTypeInfo(key)))
        {
            Report(member, $"has keys of type {NameOf(key)}. Use strings, numbers or enums as keys.", preventsRestore: true);
        }
    }

    private void VisitObject(JsonTypeInfo info, string member)
    {
        if (FindCreationProblem(info) is { } problem)
        {
            Report(member, $"uses {NameOf(info.Type)}, {problem}", preventsRestore: true);
        }

        foreach (JsonDerivedType derived in info.PolymorphismOptions?.DerivedTypes ?? [])
        {
            Visit(derived.DerivedType, member);
        }

        foreach (JsonPropertyInfo property in info.Properties.Where(IsStored))
        {
            Action<Type, string> visit = property.CustomConverter is null ? Visit : VisitConverted;
            visit(property.PropertyType, MemberName(property));
            if (!info.Type.IsValueType && IsAssignable(property))
            {
                ReportAssignable(MemberName(property));
            }
        }

        VisitFields(info.Type);
    }

    private static string? FindCreationProblem(JsonTypeInfo info)
    {
        IList<JsonDerivedType> subtypes = info.PolymorphismOptions?.DerivedTypes ?? [];
        if (subtypes.Any(derived => derived.TypeDiscriminator is null && derived.DerivedType != info.Type))
        {
            return "which has a subtype without a discriminator. Give each [JsonDerivedType] a name.";
        }

        return info switch
        {
            { CreateObject: not null } => null,
            { ConstructorAttributeProvider: ConstructorInfo constructor, Type.IsAbstract: false } => constructor.GetParameters().Length
            > info.Properties.Count(static property => property.AssociatedParameter is { IsMemberInitializer: false })
                ? "whose constructor has a parameter that matches no property. Give each the name and type of its property."
                : null,
            _ when subtypes.Count > 0 => null,
            { Type.IsAbstract: true } => "which is abstract. List its subtypes with [JsonDerivedType].",
            _ => "which JSON cannot construct. Give it one public constructor, or mark one [JsonConstructor].",
        };
    }

    /// <summary>Only reading a snapshot back shows whether a converter restores its type.</summary>
    private void VisitConverted(Type type, string member)
    {
        if (IsMutableCollection(type))
        {
            ReportType(type, member, preventsRestore: false);
        }

        VisitFields(type);
        Array.ForEach(type.GenericTypeArguments, argument => VisitConverted(argument, member));
    }

    /// <summary>Finds what a read-only property or a converter hides.</summary>
    private void VisitFields(Type type)
    {
        foreach ((FieldInfo field, string name) in IsFromDotNet(type) || Contains(type) ? [] : JsonContract.FieldsOf(type))
        {
            string member = $"{NameOf(field.DeclaringType!)}.{name}";
            if (IsMutableCollection(field.FieldType))
            {
                ReportType(field.FieldType, member, preventsRestore: false);
            }
            else if (!field.IsInitOnly && !type.IsValueType)
            {
                ReportAssignable(member);
            }
        }
    }

    private void ReportAssignable(string member) =>
        Report(member, "can be assigned. Use a property with an init accessor, or a readonly field.", preventsRestore: false);

    private void ReportType(Type type, string member, bool preventsRestore) =>
        Report(member, $"uses {NameOf(type)}. Replace it with {ReplacementFor(type)}.", preventsRestore);

    private void Report(string member, string text, bool preventsRestore)
    {
        IsMutable |= !preventsRestore;
        _problems.TryAdd((member, preventsRestore), new(preventsRestore, $"{member} {text}"));
    }
}
