using System.Runtime.InteropServices;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Reads the server name from the first bytes of a TLS connection: a pure function.</summary>
internal static class ClientHello
{
    /// <summary>The most bytes that are worth waiting for.</summary>
    public const int MaxBytes = 16 << 10;

    private const byte HandshakeRecord = 22;
    private const byte HelloMessage = 1;
    private const int RecordTypeAndVersion = 3;
    private const int VersionAndRandom = 34;

    /// <summary>The name; empty if there is none or this is not TLS, and <c>null</c> while bytes are missing.</summary>
    public static string? ServerName(ReadOnlySpan<byte> sent)
    {
        // Apps that evade DPI split the message over many records.
        List<byte> message = [];
        while (sent is [] or [HandshakeRecord, ..])
        {
            if (!TryTake(ref sent, RecordTypeAndVersion, lengthBytes: 2, out ReadOnlySpan<byte> record))
            {
                return null;
            }

            message.AddRange(record);
            ReadOnlySpan<byte> joined = CollectionsMarshal.AsSpan(message);
            if (TryTake(ref joined, skipped: 1, lengthBytes: 3, out ReadOnlySpan<byte> hello))
            {
                return message[0] == HelloMessage ? NameIn(hello) : "";
            }
        }

        return "";
    }

    private static string NameIn(ReadOnlySpan<byte> hello)
    {
        // The session ID, the cipher suites and the compression methods come before the extensions.
        if (
            !TryTake(ref hello, VersionAndRandom, lengthBytes: 1, out _)
            || !TryTake(ref hello, skipped: 0, lengthBytes: 2, out _)
            || !TryTake(ref hello, skipped: 0, lengthBytes: 1, out _)
            || !TryTake(ref hello, skipped: 0, lengthBytes: 2, out ReadOnlySpan<byte> extensions)
        )
        {
            return "";
        }

        while (true)
        {
            bool isServerName = extensions is [0, 0, ..];
            if (!TryTake(ref extensions, skipped: 2, lengthBytes: 2, out ReadOnlySpan<byte> extension))
            {
                return "";
            }

            if (isServerName)
            {
                // The length of the list and the type of its only name come first.
                return TryTake(ref extension, skipped: 3, lengthBytes: 2, out ReadOnlySpan<byte> name)
                    ? Encoding.ASCII.GetString(name)
                    : "";
            }
        }
    }

    // Skips some bytes, and takes a value that begins with its length.
    private static bool TryTake(scoped ref ReadOnlySpan<byte> rest, int skipped, int lengthBytes, out ReadOnlySpan<byte> value)
    {
        value = [];
        int start = skipped + lengthBytes;
        if (rest.Length < start)
        {
            return false;
        }

        int length = 0;
        foreach (byte digit in rest[skipped..start])
        {
            length = (length << 8) | digit;
        }

        if (rest.Length < start + length)
        {
            return false;
        }

        value = rest.Slice(start, length);
        rest = rest[(start + length)..];
        return true;
    }
}
