using System.Text;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Opens text in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark.</summary>
internal static class TextFile
{
    /// <summary>The refusal of any other encoding.</summary>
    public const string NotUnicode = "It is not valid UTF-8, and it does not say which code page it has. Save it as UTF-8.";

    /// <summary>The text of a file's first bytes.</summary>
    public static string Decode(ReadOnlySpan<byte> head) => EncodingOf(head).GetString(head).TrimStart('\uFEFF');

    /// <summary>Opens a file. Invalid bytes become U+FFFD.</summary>
    public static TextReader Open(string file) => new StreamReader(OpenAsUtf8(file), Encoding.UTF8, false, FileKinds.HeadBytes);

    /// <summary>Opens a file after its byte-order mark.</summary>
    public static Stream OpenAsUtf8(string file)
    {
        byte[] head = FileKinds.HeadOf(file);
        Encoding encoding = EncodingOf(head);
        FileStream stream = File.OpenRead(file);
        stream.Position = head.AsSpan().StartsWith(encoding.Preamble) ? encoding.Preamble.Length : 0;
        return encoding == Encoding.UTF8 ? stream : Encoding.CreateTranscodingStream(stream, encoding, Encoding.UTF8);
    }

    private static Encoding EncodingOf(ReadOnlySpan<byte> head) =>
        head switch
        {
            [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
            [0xFF, 0xFE, ..] or [> 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, > 0, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.UTF8,
        };
}
