namespace Raft.Core.Node.Checksums;

/// <summary>A replica's answer in a comparison.</summary>
/// <param name="Standing">Its situation.</param>
/// <param name="Evidence">
/// Grows with the part of the acknowledged history that supports its state, or that contradicts it if it is refused; 0 for none.
/// </param>
/// <param name="Checksum"><c>null</c> while it has none.</param>
internal sealed record ReplicaReport(ReplicaStanding Standing, ulong Evidence, StateChecksum? Checksum)
{
    /// <summary>The evidence of a replica that serves, because its state is the one that clients see.</summary>
    public const ulong Conclusive = ulong.MaxValue;

    /// <summary>Drawn at each start, so that a replica does not accept the ruling on its previous version.</summary>
    public ulong Process { get; init; }

    public bool IsServing => Standing is ReplicaStanding.Serving or ReplicaStanding.Disputed;

    public static ReplicaReport Read(BinaryReader reader) =>
        new((ReplicaStanding)reader.ReadByte(), reader.ReadUInt64(), StateChecksum.Read(reader)) { Process = reader.ReadUInt64() };

    public void Write(BinaryWriter writer)
    {
        writer.Write((byte)Standing);
        writer.Write(Evidence);
        StateChecksum.Write(writer, Checksum);
        writer.Write(Process);
    }
}
