namespace Raft.Core.Node.Checksums;

/// <summary>The leader's decision whether a starting replica may serve.</summary>
/// <param name="Kind">The decision.</param>
/// <param name="Expected">The majority's checksum, or else that of a replica that opposes with another state.</param>
internal sealed record Ruling(RulingKind Kind, StateChecksum? Expected = null)
{
    public static Ruling Open { get; } = new(RulingKind.Open);

    /// <summary>The <see cref="ReplicaReport.Process"/> that it is about.</summary>
    public ulong Process { get; init; }

    public static Ruling Read(BinaryReader reader) =>
        new((RulingKind)reader.ReadByte(), StateChecksum.Read(reader)) { Process = reader.ReadUInt64() };

    public void Write(BinaryWriter writer)
    {
        writer.Write((byte)Kind);
        StateChecksum.Write(writer, Expected);
        writer.Write(Process);
    }
}
