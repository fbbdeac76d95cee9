using Raft.Core.Consensus;
using Raft.Core.Log;

namespace Raft.Core.Node.Checksums;

/// <summary>The framing of what replicas store and send about their states: a version byte, and the fields.</summary>
internal static class BinaryRecord
{
    public const byte Version = 3;

    /// <summary>The entries of a checksum message. Older versions ignore them.</summary>
    public static Entry[] Attach(Action<BinaryWriter> write)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        write(writer);
        return [new Entry(0, 0, EntryType.Command, bytes.ToArray())];
    }

    /// <inheritdoc cref="Read"/>
    public static T? Detach<T>(in Message message, Func<BinaryReader, T> read)
        where T : class => message.Entries.Span is [var entry] ? Read(entry.Payload.Span, read) : null;

    /// <summary>Returns <c>null</c> for a record that is absent, malformed or of another version. Further bytes are ignored.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> bytes, Func<BinaryReader, T> read)
        where T : class
    {
        if (bytes is not [Version, .. var fields])
        {
            return null;
        }

        try
        {
            using var reader = new BinaryReader(new MemoryStream(fields.ToArray()));
            return read(reader);
        }
        catch (Exception error) when (error is IOException or FormatException)
        {
            return null;
        }
    }
}
