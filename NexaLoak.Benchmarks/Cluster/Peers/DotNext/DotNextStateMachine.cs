using System.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Peers.DotNext;

/// <summary>Adapts the benchmark's state to DotNext.</summary>
internal sealed class DotNextStateMachine(KeyValueState state, string folder, int snapshotEntries)
    : SimpleStateMachine(new DirectoryInfo(folder))
{
    protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        if (entry.TryGetPayload(out ReadOnlySequence<byte> payload) && !payload.IsEmpty)
        {
            state.Apply(payload.IsSingleSegment ? payload.FirstSpan : payload.ToArray());
        }

        return ValueTask.FromResult(entry.Index % snapshotEntries == 0);
    }

    protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
        writer.WriteAsync(state.Serialize(), null, token);

    protected override ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
    {
        using FileStream image = snapshotFile.OpenRead();
        state.Restore(image);
        return ValueTask.CompletedTask;
    }
}
