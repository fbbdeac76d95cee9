using System.Buffers.Binary;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The replicated state.</summary>
/// <param name="Count">The number of commands.</param>
/// <param name="LogTime">The log's clock at the last command, in milliseconds; 0 without sessions.</param>
/// <param name="Index">The log index of the last command.</param>
internal readonly record struct LedgerState(int Count, long LogTime, ulong Index)
{
    public const int Bytes = IndexOffset + sizeof(ulong);

    private const int IndexOffset = sizeof(int) + sizeof(long);

    public static LedgerState Decode(ReadOnlySpan<byte> bytes) =>
        new(
            BinaryPrimitives.ReadInt32LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(int)..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[IndexOffset..])
        );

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
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[IndexOffset..], Index);
        content.Write(bytes);
    }

    public void RequireCoveredBy(ulong snapshotIndex, NodeWorld world)
    {
        if (Index > snapshotIndex)
        {
            world.Violate("N1 one history", $"a snapshot at index {snapshotIndex} holds the command at index {Index}");
        }
    }
}
