using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.Core.StateMachine.Pieces;

/// <summary>
/// Reads a collection, or the number that stands for one whose items are verified. The owner's constructor then gets the original, so it
/// behaves as it will in a restore. Thread-safe.
/// </summary>
/// <param name="declared">The type of the member.</param>
/// <param name="inner">Reads the collection; <c>null</c> for the default converter.</param>
internal sealed class PlaceholderConverter(Type declared, JsonConverter<object>? inner) : JsonConverter<object>
{
    /// <summary>The collections that the numbers stand for. The serializer passes no other state to a converter.</summary>
    [field: ThreadStatic]
    public static IReadOnlyList<object>? Originals { get; set; }

    public override bool CanConvert(Type typeToConvert) => typeToConvert == declared;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number ? Originals![reader.GetInt32()]
        : inner is null ? JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(declared))
        : inner.Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => throw new NotSupportedException();
}
