using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Members;

/// <summary>Finds the values that members get from their initializers, by reading an empty JSON object.</summary>
internal sealed class MemberDefaults(JsonSerializerOptions json)
{
    /// <summary>Each copy builds its own metadata, which is slow.</summary>
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> Copies = [];

    private readonly JsonSerializerOptions _lenient = AllowBlanks(json);

    /// <summary>Options that read an object without its required members.</summary>
    public static JsonSerializerOptions AllowBlanks(JsonSerializerOptions json) => Copies.GetValue(json, static original => new(original)
            {
                RespectNullableAnnotations = false,
                RespectRequiredConstructorParameters = false,
                TypeInfoResolver = original.TypeInfoResolver!.WithAddedModifier(AllowBlank),
            });

    public void Assign(Type type, JsonLayout layout)
    {
        if (layout.Members is null || type.IsAbstract || WriteBlank(type) is not { } blank)
        {
            return;
        }

        var hasher = new MemberHasher(layout);
        hasher.AddDocument(blank, location: 0);
        foreach (JsonMember member in layout.Members)
        {
            member.Default = hasher.Root.Members.GetValueOrDefault(member.Name)?.Whole;
        }
    }

    private static void AllowBlank(JsonTypeInfo info)
    {
        foreach (JsonPropertyInfo property in info.Properties)
        {
            property.IsRequired = false;
            property.Get = JsonMember.IsComputedBy(property) ? null : property.Get;
            OmittedValues.SkipUninitializedArray(property);
        }
    }

    /// <summary>Returns <c>null</c> if the type cannot be blank, for example because its constructor checks the arguments.</summary>
    private byte[]? WriteBlank(Type type)
    {
        try
        {
            JsonTypeInfo info = _lenient.GetTypeInfo(type);
            return JsonSerializer.SerializeToUtf8Bytes(JsonSerializer.Deserialize("{}"u8, info), info);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }
}
