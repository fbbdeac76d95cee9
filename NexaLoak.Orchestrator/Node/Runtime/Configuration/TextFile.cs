using System.Text;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Reads text files as people, editors and Windows save them: UTF-8 or UTF-16, with or without a byte-order mark.</summary>
internal static class TextFile
{
    private static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>The text of a file's bytes.</summary>
    /// <exception cref="InvalidDataException">It is in none of these encodings; the message says what to do.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        (Encoding encoding, int mark) = Detect(bytes);
        try
        {
            return encoding.GetString(bytes[mark..]);
        }
        catch (DecoderFallbackException error)
        {
            int line = bytes[..Math.Clamp(mark + error.Index, 0, bytes.Length)].Count((byte)'\n') + 1;
            throw new InvalidDataException($"line {line} is not valid UTF-8. Save the file as UTF-8.", error);
        }
    }

    private static (Encoding Encoding, int Mark) Detect(ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xEF, 0xBB, 0xBF]))
        {
            return (Utf8, 3);
        }

        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xFF, 0xFE]))
        {
            return (Utf16(bigEndian: false), 2);
        }

        if (bytes.StartsWith((ReadOnlySpan<byte>)[0xFE, 0xFF]))
        {
            return (Utf16(bigEndian: true), 2);
        }

        // Every file that is read here begins with a sign of ASCII, which leaves a zero in UTF-16.
        return bytes is [not 0, 0, ..] ? (Utf16(bigEndian: false), 0)
            : bytes is [0, not 0, ..] ? (Utf16(bigEndian: true), 0)
            : (Utf8, 0);
    }

    private static UnicodeEncoding Utf16(bool bigEndian) => new(bigEndian, byteOrderMark: false, throwOnInvalidBytes: true);
}
