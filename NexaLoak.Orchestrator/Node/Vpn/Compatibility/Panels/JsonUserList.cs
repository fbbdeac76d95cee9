using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Reads the users of a JSON file one at a time. The file may consist of several responses, one for each page.</summary>
internal sealed class JsonUserList(string file)
{
    /// <summary>The limit for one user, and for all that is outside the lists.</summary>
    public const int MaxItemBytes = 1 << 20;

    private byte[] _buffer = new byte[4_096];
    private JsonReaderState _state = new(
        new JsonReaderOptions
        {
            AllowMultipleValues = true,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        }
    );
    private int _start;
    private int _end;
    private long _otherBytes;
    private bool _isFinal;
    private bool _isInList;
    private string _property = "";

    /// <summary>Whether a list was found, even an empty one.</summary>
    public bool HasList { get; private set; }

    /// <summary>The simple values outside the lists, by property name. A null is empty.</summary>
    public Dictionary<string, string> Fields { get; } = [];

    /// <summary>The items. They can be enumerated once.</summary>
    public IEnumerable<JsonElement> Read()
    {
        using Stream text = TextFile.OpenAsUtf8(file);
        while (!_isFinal)
        {
            Fill(text);
            while (Next() is { } item)
            {
                yield return item;
            }
        }
    }

    /// <summary>Refuses a large file that does not end like JSON, without parsing all of it first.</summary>
    public void CheckEnd()
    {
        using FileStream stream = File.OpenRead(file);
        if (stream.Length > MaxItemBytes)
        {
            stream.Seek(-_buffer.Length, SeekOrigin.End);
            stream.ReadExactly(_buffer);
            if (_buffer.AsSpan().TrimEnd(" \t\r\n\0"u8) is not [.., (byte)']' or (byte)'}'])
            {
                throw new InvalidDataException("It is not JSON, or it is cut off.");
            }
        }
    }

    private void Fill(Stream text)
    {
        int pending = _end - _start;
        if (pending == MaxItemBytes || _otherBytes > MaxItemBytes)
        {
            throw new InvalidDataException("It has more than 1 MiB in one user, or outside the list of users.");
        }

        _buffer.AsSpan(_start, pending).CopyTo(_buffer);
        Array.Resize(ref _buffer, Math.Min(2 * _buffer.Length, MaxItemBytes));
        (_start, _end) = (0, pending + text.ReadAtLeast(_buffer.AsSpan(pending), _buffer.Length - pending, throwOnEndOfStream: false));
        _isFinal = _end < _buffer.Length;
    }

    private JsonElement? Next()
    {
        int origin = _start;
        var reader = new Utf8JsonReader(_buffer.AsSpan(origin.._end), _isFinal, _state);
        JsonElement? item = null;
        while (item is null && reader.Read())
        {
            if (!_isInList || reader.TokenType == JsonTokenType.EndArray)
            {
                ReadOutside(ref reader);
                _otherBytes += origin + reader.BytesConsumed - _start;
            }
            else if (!JsonElement.TryParseValue(ref reader, out item))
            {
                return null;
            }

            (_start, _state) = (origin + (int)reader.BytesConsumed, reader.CurrentState);
        }

        return item;
    }

    private void ReadOutside(ref Utf8JsonReader reader)
    {
        _isInList =
            reader.TokenType == JsonTokenType.StartArray && (reader.CurrentDepth == 0 || _property is "users" or "clients" or "items");
        HasList |= _isInList;
        if (
            reader.TokenType
            is JsonTokenType.String
                or JsonTokenType.Number
                or JsonTokenType.True
                or JsonTokenType.False
                or JsonTokenType.Null
        )
        {
            Fields[_property] = JsonElement.ParseValue(ref reader).ToString();
        }

        _property = reader.TokenType == JsonTokenType.PropertyName ? reader.GetString()! : "";
    }
}
