using System.Buffers.Binary;
using Google.Protobuf;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Reads and writes the messages of <c>data_plane.proto</c>.</summary>
internal static class DataPlaneFrames
{
    private const int MaxLength = 64 << 20;

    /// <summary>A message after its length.</summary>
    public static byte[] Encode(IMessage message)
    {
        byte[] frame = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        message.WriteTo(frame.AsSpan(sizeof(int)));
        return frame;
    }

    /// <summary>Reads one message's bytes.</summary>
    /// <exception cref="IOException">The stream has ended, or holds no such message.</exception>
    public static async Task<byte[]> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] head = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(head, cancellationToken);
        byte[] body = Allocate(head);
        await stream.ReadExactlyAsync(body, cancellationToken);
        return body;
    }

    /// <inheritdoc cref="ReadAsync"/>
    public static byte[] Read(Stream stream)
    {
        byte[] head = new byte[sizeof(int)];
        stream.ReadExactly(head);
        byte[] body = Allocate(head);
        stream.ReadExactly(body);
        return body;
    }

    private static byte[] Allocate(byte[] head) =>
        BinaryPrimitives.ReadInt32BigEndian(head) is >= 0 and <= MaxLength and var length
            ? new byte[length]
            : throw new IOException("The message has an invalid length.");
}
