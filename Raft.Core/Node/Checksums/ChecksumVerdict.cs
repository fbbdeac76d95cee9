namespace Raft.Core.Node.Checksums;

/// <summary>The result of a comparison. The values are part of the wire format.</summary>
internal enum ChecksumVerdict : ulong
{
    /// <summary>Too few replicas have answered.</summary>
    Open = 0,

    /// <summary>A majority of the voters that have a state has the same checksum.</summary>
    Agreed = 1,

    /// <summary>The checksums differ, and none has a majority.</summary>
    Disputed = 2,
}
