using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Members;

/// <summary>Tells members from dictionary keys, and lists from sets, in the JSON of a type. Immutable once it is built.</summary>
internal sealed class JsonLayout
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonLayout> Roots = [];

    /// <summary>A scalar, or whatever a custom converter writes.</summary>
    public static JsonLayout Opaque { get; } = new();

    /// <summary><c>null</c> unless the type is an object.</summary>
    public JsonMember[]? Members { get; private set; }

    /// <summary>The items of a collection or the values of a dictionary.</summary>
    public JsonLayout? Item { get; private set; }

    /// <summary>An immutable list. The order of a mutable one is not compared, because a reader may sort it.</summary>
    public bool IsOrdered { get; private set; }

    /// <summary>The object keeps the properties that it does not declare.</summary>
    public bool HasExtensionData { get; private set; }

    /// <summary>For the root: it has <see cref="OmittedValues"/> at some level.</summary>
    public bool OmitsValues { get; private set; }

    public bool IgnoresCase { get; private set; }

    /// <summary>The property that selects one of <see cref="Derived"/>.</summary>
    public string? Discriminator { get; private set; }

    public Dictionary<string, JsonLayout> Derived { get; } = [];

    public static JsonLayout Of(JsonTypeInfo root) => Roots.GetValue(root, Build);

    private static JsonLayout Build(JsonTypeInfo root)
    {
        Dictionary<(Type, string), JsonLayout> known = [];
        JsonLayout layout = Describe(root.Type, prefix: "", root.Options, known);
        var defaults = new MemberDefaults(root.Options);
        foreach (((Type type, _), JsonLayout part) in known)
        {
            defaults.Assign(type, part);
            layout.OmitsValues |= part.Members?.Any(static member => member.MayBeOmitted) == true;
        }

        return layout;
    }

    private static JsonLayout Describe(Type type, string prefix, JsonSerializerOptions json, Dictionary<(Type, string), JsonLayout> known)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (known.TryGetValue((type, prefix), out JsonLayout? layout))
        {
            return layout;
        }

        if (!json.TryGetTypeInfo(type, out JsonTypeInfo? info) || info.Kind == JsonTypeInfoKind.None)
        {
            return Opaque;
        }

        known[(type, prefix)] = layout = new JsonLayout();
        if (info.Kind != JsonTypeInfoKind.Object)
        {
            layout.IsOrdered = type.Name is "ImmutableList`1" or "IImmutableList`1" or "ImmutableArray`1" or "ImmutableQueue`1";
            layout.Item = Describe(info.ElementType!, prefix: "", json, known);
            return layout;
        }

        layout.IgnoresCase = json.PropertyNameCaseInsensitive;
        layout.HasExtensionData = info.Properties.Any(static property => property.IsExtensionData);
        layout.Members =
        [
            .. from property in info.Properties
            where !property.IsExtensionData && (property.Get is not null || property.Set is not null)
            let value = property.CustomConverter is null ? Describe(property.PropertyType, prefix: "", json, known) : Opaque
            select new JsonMember(property, prefix, value),
        ];
        layout.Discriminator = info.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        foreach (JsonDerivedType derived in info.PolymorphismOptions?.DerivedTypes ?? [])
        {
            string name = Convert.ToString(derived.TypeDiscriminator, CultureInfo.InvariantCulture) ?? "";
            layout.Derived[name] = Describe(derived.DerivedType, $"{name}:", json, known);
        }

        return layout;
    }
}
