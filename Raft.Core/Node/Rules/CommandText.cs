using System.Text;
using System.Text.Unicode;
using Raft.Core.Log;
using Raft.Core.Sessions;

namespace Raft.Core.Node.Rules;

/// <summary>Names a command in the report of a <see cref="Violation"/>.</summary>
internal static class CommandText
{
    private const int MaxLength = 1000;

    /// <summary>The application's command, as text or else in hexadecimal, and its log index.</summary>
    public static string Of(in Entry entry, bool usesSessions)
    {
        ReadOnlySpan<byte> bytes = (
            usesSessions && SessionCodec.TryDecode(entry.Payload, out SessionCommand command) ? command.Payload : entry.Payload
        ).Span;
        string text =
            bytes.IsEmpty ? "(empty)"
            : Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8) ? Encoding.UTF8.GetString(bytes).ReplaceLineEndings(" ")
            : $"0x{Convert.ToHexStringLower(bytes)}";
        return $"command {(text.Length > MaxLength ? $"{text[..MaxLength]}..." : text)} at log index {entry.Index}";
    }
}
