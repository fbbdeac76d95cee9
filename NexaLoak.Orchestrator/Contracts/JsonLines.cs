using System.Text.Json;

namespace NexaLoak.Orchestrator;

/// <summary>Knows on which line of a JSON text each value begins, by its JSON path.</summary>
internal sealed class JsonLines
{
    // Less than the 64 levels that a JSON writer allows, because client profiles embed parts of the VPN config.
    private const int MaxDepth = 48;

    // Readers build the path of every value, so long keys above many values would take quadratic time.
    private const int MaxPathBytes = 1_024;

    private readonly byte[] _json;

    /// <summary>Checks that every string and every path of a text can be read.</summary>
    /// <exception cref="JsonException">The text is malformed, has an escape that is not Unicode, or has keys that are too long.</exception>
    public JsonLines(byte[] json)
    {
        _json = json;
        int[] pathBytes = new int[MaxDepth + 1];
        for (Utf8JsonReader reader = Open(); reader.Read();)
        {
            int depth = reader.CurrentDepth;
            if (reader.TokenType is JsonTokenType.StartArray)
            {
                pathBytes[depth + 1] = pathBytes[depth];
            }
            else if (reader.TokenType is JsonTokenType.PropertyName
                && (pathBytes[depth] = pathBytes[depth - 1] + reader.ValueSpan.Length) > MaxPathBytes)
            {
                throw Error(reader, $"The keys that lead to this value have more than {MaxPathBytes} bytes.");
            }

            try
            {
                _ = reader.ValueIsEscaped ? reader.GetString() : null;
            }
            catch (InvalidOperationException)
            {
                throw Error(reader, @"A \u escape is only one half of a surrogate pair.");
            }
        }
    }

    /// <summary>The line of the value at <paramref name="path"/>, or of the closest value around it.</summary>
    public int Find(string path)
    {
        Utf8JsonReader reader = Open();
        reader.Read();
        (int Missing, long Offset) closest = (path.Length, reader.TokenStartIndex);
        Search(reader, path.AsSpan(1), ref closest);
        return LinesBefore(closest.Offset) + 1;
    }

    // A key may contain dots, so several children can match the rest of the path.
    private static void Search(Utf8JsonReader reader, ReadOnlySpan<char> rest, ref (int Missing, long Offset) closest)
    {
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            return;
        }

        for (int index = 0; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
        {
            long offset = reader.TokenStartIndex;
            bool isProperty = reader.TokenType is JsonTokenType.PropertyName;
            string step = isProperty ? $".{reader.GetString()}" : $"[{index}]";
            if (isProperty)
            {
                reader.Read();
            }

            if (rest.StartsWith(step, StringComparison.Ordinal) && rest[step.Length..] is [] or ['.' or '[', ..])
            {
                closest = rest.Length - step.Length <= closest.Missing ? (rest.Length - step.Length, offset) : closest;
                Search(reader, rest[step.Length..], ref closest);
            }

            reader.Skip();
        }
    }

    private Utf8JsonReader Open() =>
        new(_json, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, MaxDepth = MaxDepth });

    private int LinesBefore(long offset) => _json.AsSpan(0, (int)offset).Count((byte)'\n');

    private JsonException Error(Utf8JsonReader reader, string reason) => new(reason, null, LinesBefore(reader.TokenStartIndex), null);
}
