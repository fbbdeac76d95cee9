namespace Raft.Core.Node.Checksums;

/// <summary>What the other replicas say about one state. The values are part of the wire format.</summary>
internal enum RulingKind : byte
{
    /// <summary>Too few have answered.</summary>
    Open = 0,

    /// <summary>A replica that serves has the same state.</summary>
    Confirmed = 1,

    /// <summary>No replica has better evidence against the state.</summary>
    Unopposed = 2,

    /// <summary>The majority, or a replica with better evidence, contradicts the state.</summary>
    Opposed = 3,
}
