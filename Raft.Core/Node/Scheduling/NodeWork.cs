namespace Raft.Core.Node.Scheduling;

/// <summary>The kinds of work that a node runs concurrently.</summary>
internal enum NodeWork
{
    /// <summary>The loop that drives the consensus core.</summary>
    Loop,

    /// <summary>Calls of the state machine.</summary>
    Apply,

    /// <summary>Reading and writing snapshots.</summary>
    Snapshot,

    /// <summary>The continuation of a caller.</summary>
    Completion,
}
