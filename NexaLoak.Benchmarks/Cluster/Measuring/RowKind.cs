namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>What a row of the table measures.</summary>
internal enum RowKind
{
    /// <summary>Commands, until they are committed and applied.</summary>
    Write,

    /// <summary>Commands of a typed state machine, through a session.</summary>
    TypedWrite,

    /// <summary>Linearizable reads, each confirmed by a round of messages.</summary>
    Read,

    /// <summary>Linearizable reads by the leader's lease.</summary>
    LeaseRead,

    /// <summary>Writes to a key-value service over the network.</summary>
    Service,

    /// <summary>The same with sessions and many keys.</summary>
    TypedService,

    /// <summary>Writes that arrive at a fixed rate.</summary>
    FixedRate,

    /// <summary>Writes with a delay between the nodes.</summary>
    DelayedWrite,

    /// <summary>From the start of three processes with empty folders to the first committed write.</summary>
    Start,

    /// <summary>From the end of the leader's process to the next committed write.</summary>
    FailOver,

    /// <summary>From the freezing of the leader's process, whose connections stay open, to the next committed write.</summary>
    SilentFailOver,

    /// <summary>The most resident memory of a single node that is filled, takes a snapshot, and restarts.</summary>
    PeakMemory,

    /// <summary>The CPU time of that restart.</summary>
    Restart,

    /// <summary>The CPU time per second of a single full node without requests.</summary>
    Idle,
}
