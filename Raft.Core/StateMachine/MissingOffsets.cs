using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine;

/// <summary>
/// Completes a command in which a <see cref="DateTimeOffset"/> has no offset, as a client may write it by hand. JSON reads such a text as
/// local time, so the node that proposes the command adds its own offset. Nodes in one time zone get the value that they would have read
/// anyway. Thread-safe.
/// </summary>
internal sealed class MissingOffsets
{
    private const int DateLength = 10;

    /// <summary>What the converter has found in the command that this thread reads.</summary>
    [ThreadStatic]
    private static List<(int Start, byte[] Text, DateTimeOffset Value)>? _found;

    /// <summary>Building metadata is slow, and most services never get such a command.</summary>
    private readonly Lazy<JsonTypeInfo> _command;

    private MissingOffsets(JsonTypeInfo command) => _command = new(() => WithFinder(command));

    /// <summary>Returns <c>null</c> for a command type without such a member, whose commands then cost nothing.</summary>
    public static MissingOffsets? For(JsonTypeInfo command) => Contains(command.Type, command.Options, visited: []) ? new(command) : null;

    /// <summary>Returns <c>null</c> if no offset is missing. All other bytes of the command stay as they are.</summary>
    public byte[]? Add(ReadOnlySpan<byte> command)
    {
        if (!HasDateWithoutOffset(command) || Find(command) is not [_, ..] found)
        {
            return null;
        }

        var completed = new ArrayBufferWriter<byte>();
        int copied = 0;
        foreach ((int start, byte[] text, DateTimeOffset value) in found)
        {
            // An application's converter may read a part of the command with a reader of its own, which counts from there.
            if (start >= copied && start < command.Length && command[start..].StartsWith(text))
            {
                completed.Write(command[copied..start]);
                Encoding.UTF8.GetBytes(value.ToString("O", CultureInfo.InvariantCulture), completed);
                copied = start + text.Length;
            }
        }

        completed.Write(command[copied..]);
        return completed.WrittenSpan.ToArray();
    }

    private static JsonTypeInfo WithFinder(JsonTypeInfo command)
    {
        var json = new JsonSerializerOptions(command.Options) { Converters = { new Finder() } };
        json.MakeReadOnly();
        return json.GetTypeInfo(command.Type);
    }

    private static bool Contains(Type? type, JsonSerializerOptions json, HashSet<Type> visited) =>
        type == typeof(DateTimeOffset)
        || (
            type is not null
            && visited.Add(type)
            && json.TryGetTypeInfo(type, out JsonTypeInfo? info)
            && info.Properties.Select(static Type? (property) => property.PropertyType)
                .Concat(info.PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [])
                .Concat([Nullable.GetUnderlyingType(type), info.KeyType, info.ElementType])
                .Any(part => Contains(part, json, visited))
        );

    /// <summary>Looks for the text of such a date without parsing the command.</summary>
    private static bool HasDateWithoutOffset(ReadOnlySpan<byte> json)
    {
        for (int from = 0; json[from..].IndexOf((byte)'-') is >= 0 and var next; from += next + 1)
        {
            // The first hyphen of a date follows the quote and the year.
            int start = from + next - 4;
            if (start > 0 && json[start - 1] == '"' && json[start..].IndexOf((byte)'"') is >= DateLength and var length)
            {
                if (json[start + 7] == '-' && LacksOffset(json.Slice(start, length)))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static bool LacksOffset(ReadOnlySpan<byte> date) => !date[DateLength..].ContainsAny("Z+-"u8);

    private List<(int Start, byte[] Text, DateTimeOffset Value)> Find(ReadOnlySpan<byte> command)
    {
        try
        {
            _found = [];
            JsonSerializer.Deserialize(command, _command.Value);
            return _found;
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            // The version check refuses the command next, and says why.
            return [];
        }
        finally
        {
            _found = null;
        }
    }

    private sealed class Finder : JsonConverter<DateTimeOffset>
    {
        private static JsonConverter<DateTimeOffset> Standard => JsonMetadataServices.DateTimeOffsetConverter;

        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Note(Standard.Read(ref reader, typeToConvert, options), ref reader);

        public override DateTimeOffset ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Note(Standard.ReadAsPropertyName(ref reader, typeToConvert, options), ref reader);

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            Standard.Write(writer, value, options);

        private static DateTimeOffset Note(DateTimeOffset value, ref Utf8JsonReader reader)
        {
            if (LacksOffset(Encoding.UTF8.GetBytes(reader.GetString()!)))
            {
                _found!.Add(((int)reader.TokenStartIndex + 1, reader.ValueSpan.ToArray(), value));
            }

            return value;
        }
    }
}
