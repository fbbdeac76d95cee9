using System.Buffers.Binary;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The replicated state.</summary>
/// <param name="Count">The number of commands.</param>
/// <param name="LogTime">The log's clock at the last command, in milliseconds; 0 without sessions.</param>
internal readonly record struct LedgerState(int Count, long LogTime)
{
    public const int Bytes = sizeof(long) + sizeof(int);

    public static LedgerState Decode(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadInt32LittleEndian(bytes), BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(int)..]));

    public static LedgerState Read(Stream content)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        content.ReadExactly(bytes);
        return Decode(bytes);
    }

    public void Write(Stream content)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Count);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[sizeof(int)..], LogTime);
        content.Write(bytes);
    }
}
