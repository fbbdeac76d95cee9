namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>A node of some Raft library, as <see cref="NodeCommands"/> uses it. A request that returns false failed: the node does not lead.</summary>
internal interface IMeasuredNode
{
    /// <summary>This node leads.</summary>
    bool Leads { get; }

    /// <summary>The raw state machine; <c>null</c> for the bare streams and for a typed node.</summary>
    KeyValueState? State { get; }

    /// <summary>Commands applied so far; negative without a state machine.</summary>
    long Applied => State?.Applied ?? -1;

    /// <summary>Snapshots begun so far; negative without a state machine.</summary>
    long Snapshots => State?.Snapshots ?? -1;

    /// <summary>Syncs of the disk so far; negative where they can't be counted.</summary>
    long Syncs { get; }

    /// <summary>Messages sent so far; negative where they can't be counted.</summary>
    long Messages { get; }

    /// <summary>Writes a command, and completes when it is committed and applied.</summary>
    ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command);

    /// <summary>Reads key 0 linearizably. The first write of every cluster creates it.</summary>
    ValueTask<bool> ReadAsync();

    /// <summary>The target of a load whose commands have this size.</summary>
    IWriteTarget CreateTarget(int bytes) => new RawTarget(this, bytes);
}
