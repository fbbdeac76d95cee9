using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>The users of a preview as text. The caller keeps it, so any voter can apply the change, also after a leader change.</summary>
internal static class SelectionToken
{
    private const int MaxBytes = 1 << 20;
    private const int ChecksumLength = 8;
    private const string Damaged = "The selection is damaged. Repeat the dry run, and pass its selection unchanged.";

    /// <summary>The token for a selection.</summary>
    public static string Write(UserSelection selection)
    {
        using var packed = new MemoryStream();
        using (var zlib = new ZLibStream(packed, CompressionLevel.Optimal))
        {
            selection.WriteDelimitedTo(zlib);
        }

        string text = Base64Url.EncodeToString(packed.ToArray());
        return Checksum(text) + text;
    }

    /// <summary>The selection in a token.</summary>
    /// <exception cref="OperatorException">The token is damaged.</exception>
    public static UserSelection Read(string token)
    {
        // Decompression accepts a truncated stream without verifying it.
        string text = token[Math.Min(token.Length, ChecksumLength)..];
        RequestChecks.Require(token == Checksum(text) + text, Damaged);
        try
        {
            using var zlib = new ZLibStream(new MemoryStream(Base64Url.DecodeFromChars(text)), CompressionMode.Decompress);
            byte[] bytes = new byte[MaxBytes];
            using var plain = new MemoryStream(bytes, 0, zlib.ReadAtLeast(bytes, MaxBytes, throwOnEndOfStream: false));
            return UserSelection.Parser.ParseDelimitedFrom(plain);
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or IOException)
        {
            throw OperatorException.Invalid(Damaged);
        }
    }

    private static string Checksum(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..ChecksumLength];
}
