using NexaLoak.Tests.Hosting.Commands;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node;

/// <summary>A state machine that runs out of memory has neither a bug nor a damaged snapshot, so the log advises neither remedy.</summary>
internal sealed class OutOfMemoryTests
{
    [Test]
    public async Task The_log_advises_a_higher_limit([Values] bool isAsynchronous, [Values] bool isRestoring)
    {
        using var log = new LogSink();
        var storage = new MemoryStorage();
        using var backup = new MemoryStream(await BackupCheckTests.WriteAsync([], version: 1));
        await ClusterBackup.RestoreAsync(backup, storage, new ClusterConfiguration([new NodeId(1)]));
        SnapshotMetadata snapshot = storage.Recovered.Snapshot!;
        var entry = new Entry(1, 1, EntryType.Command, new byte[1]);
        var synchronous = new StateMachineHost(new Exhausted(), storage, static _ => { }, log.CreateLogger(""));
        var asynchronous = new AsyncStateMachineHost(new Exhausted(), storage, static _ => { }, log.CreateLogger(""));
        Func<Task> call = (isAsynchronous, isRestoring) switch
        {
            (false, false) => () => Task.FromResult(synchronous.Apply(entry)),
            (false, true) => () => Task.Run(() => synchronous.Restore(snapshot)),
            (true, false) => async () => await asynchronous.ApplyAsync(asynchronous.CreateBatch([entry]), 1, 1, CancellationToken.None),
            (true, true) => async () => await asynchronous.RestoreAsync(snapshot, CancellationToken.None),
        };

        await Assert.ThatAsync(() => call(), Throws.InstanceOf<OutOfMemoryException>());
        Assert.That(log.Failures.Single(), Does.Contain("Raise its memory limit"));
    }

    private sealed class Exhausted : ISnapshotStateMachine, IAsyncStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in Entry entry) => throw new InsufficientMemoryException();

        public void Restore(Stream content) => throw new InsufficientMemoryException();

        public IStateMachineSnapshot Capture() => throw new InsufficientMemoryException();

        public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken) => throw new InsufficientMemoryException();

        public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => new(Capture());

        public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken) =>
            throw new InsufficientMemoryException();
    }
}
