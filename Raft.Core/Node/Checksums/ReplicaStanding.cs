namespace Raft.Core.Node.Checksums;

/// <summary>A replica's situation when it answers in a comparison. The values are part of the wire format.</summary>
internal enum ReplicaStanding : byte
{
    /// <summary>It has passed the checks of its start, or has none to pass.</summary>
    Serving = 0,

    /// <summary>It waits for a <see cref="Ruling"/>.</summary>
    Starting = 1,

    /// <summary>Its state is known to be wrong.</summary>
    Refused = 2,

    /// <summary>It serves, although an earlier comparison found differences and no majority.</summary>
    Disputed = 3,
}
