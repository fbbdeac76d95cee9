namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>Turns the writes of a <see cref="WriteSequence"/> into the commands of a node in this process.</summary>
internal interface IWriteTarget
{
    int Keys { get; }

    /// <summary>Completes when the write is committed and applied. Returns false if it failed.</summary>
    ValueTask<bool> WriteAsync(Write write);

    /// <summary>Reads a key linearizably. Returns <c>null</c> if it is missing.</summary>
    Task<string?> ReadAsync(int key);

    /// <summary>What <see cref="ReadAsync"/> returns after a write.</summary>
    string ValueOf(Write write);
}
