using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Members;

/// <summary>
/// An application may leave zeros and nulls out of its JSON. They are still part of the state, and a new initializer would replace them.
/// </summary>
internal static class OmittedValues
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> Complete = [];

    public static bool MayOmit(JsonPropertyInfo property) =>
        !JsonMember.IsComputedBy(property)
        && !property.IsExtensionData
        && ConditionOf(property) is JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull;

    /// <summary>Metadata that writes them.</summary>
    public static JsonTypeInfo Include(JsonTypeInfo type) => Complete.GetValue(type.Options, CreateOptions).GetTypeInfo(type.Type);

    /// <summary>An uninitialized array, whose hash code is 0, cannot be written.</summary>
    public static void SkipUninitializedArray(JsonPropertyInfo property)
    {
        if (property.PropertyType.Name == "ImmutableArray`1")
        {
            property.ShouldSerialize = static (_, array) => array!.GetHashCode() != 0;
        }
    }

    private static JsonIgnoreCondition? ConditionOf(JsonPropertyInfo property) =>
        property.ShouldSerialize is null
            ? property.Options.DefaultIgnoreCondition
            : property.AttributeProvider?.GetCustomAttributes(inherit: false).OfType<JsonIgnoreAttribute>().FirstOrDefault()?.Condition;

    private static JsonSerializerOptions CreateOptions(JsonSerializerOptions json)
    {
        var complete = new JsonSerializerOptions(json)
        {
            RespectNullableAnnotations = false,
            TypeInfoResolver = json.TypeInfoResolver!.WithAddedModifier(WriteAll),
        };
        complete.MakeReadOnly();
        return complete;
    }

    private static void WriteAll(JsonTypeInfo info)
    {
        foreach (JsonPropertyInfo property in info.Properties.Where(MayOmit))
        {
            property.ShouldSerialize = static (_, _) => true;
            SkipUninitializedArray(property);
        }
    }
}
