namespace Raft.Core.Node.Checksums;

/// <summary>What a replica's response holds. The values are part of the wire format.</summary>
internal enum ChecksumAnswer : ulong
{
    /// <summary>No checksum yet.</summary>
    None = 0,

    /// <summary>A checksum that counts toward a majority.</summary>
    Independent = 1,

    /// <summary>The checksum of a state that came from a snapshot, with no agreement since.</summary>
    Copied = 2,
}
