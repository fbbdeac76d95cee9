namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>A node of some Raft library, as <see cref="NodeCommands"/> uses it. A request that returns false failed: the node does not lead.</summary>
internal interface IMeasuredNode
{
    /// <summary>This node leads.</summary>
    bool Leads { get; }

    /// <summary>Its state machine; <c>null</c> for the bare streams.</summary>
    KeyValueState? State { get; }

    /// <summary>Syncs of the disk so far; negative where they can't be counted.</summary>
    long Syncs { get; }

    /// <summary>Messages sent so far; negative where they can't be counted.</summary>
    long Messages { get; }

    /// <summary>Writes a command, and completes when it is committed and applied.</summary>
    ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command);

    /// <summary>Reads key 0 linearizably. The first write of every cluster creates it.</summary>
    ValueTask<bool> ReadAsync();
}
