using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Members;

/// <summary>A property or field of a <see cref="JsonLayout"/>.</summary>
/// <param name="property">Its metadata.</param>
/// <param name="prefix">Separates the members of derived types that have the same name.</param>
/// <param name="layout">The layout of its value.</param>
internal sealed class JsonMember(JsonPropertyInfo property, string prefix, JsonLayout layout)
{
    public string Name { get; } = prefix + property.Name;

    public byte[] JsonName { get; } = Encoding.UTF8.GetBytes(property.Name);

    public JsonLayout Layout => layout;

    /// <summary>JSON writes it but does not restore it, so it is not part of the state.</summary>
    public bool IsComputed { get; } = IsComputedBy(property);

    public bool MayBeOmitted { get; } = OmittedValues.MayOmit(property);

    /// <summary>The hash of the value that it gets if a snapshot lacks it; <c>null</c> if that is unknown.</summary>
    public ulong? Default { get; set; }

    public static bool IsComputedBy(JsonPropertyInfo property) => property is { Set: null, AssociatedParameter: null };
}
