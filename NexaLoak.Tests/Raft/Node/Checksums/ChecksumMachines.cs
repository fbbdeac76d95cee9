using System.Security.Cryptography;
using System.Text;
using NexaLoak.Tests.Node.Durable;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>Each kind of state machine, with a checksum of its host's lines.</summary>
internal static class ChecksumMachines
{
    internal enum Kind
    {
        Synchronous,
        Asynchronous,
        Durable,
    }

    /// <summary>Gives a host such a state machine from its next start. <paramref name="onChecksum"/> runs in each computation.</summary>
    public static void Equip(DurableHost host, Kind kind, Func<Task>? onChecksum = null)
    {
        host.IsDurable = kind == Kind.Durable;
        host.Substitute = _ =>
            kind switch
            {
                Kind.Synchronous => new Synchronous(host, onChecksum),
                Kind.Asynchronous => new Asynchronous(host, onChecksum),
                _ => (object)new OnDisk(host, onChecksum),
            };
    }

    private class Lines(DurableHost host, Func<Task>? onChecksum) : IStateChecksum
    {
        protected MachineDisk Store => host.Store;

        protected DiskMachine Inner { get; } = host.Machine;

        protected byte[] Content => Encoding.UTF8.GetBytes(string.Join('\n', host.Lines));

        public async ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken)
        {
            await (onChecksum?.Invoke() ?? Task.CompletedTask);
            return BitConverter.ToUInt64(SHA256.HashData(Content));
        }
    }

    private sealed class Synchronous(DurableHost host, Func<Task>? onChecksum) : Lines(host, onChecksum), ISnapshotStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in Entry entry)
        {
            Store.Reset(new(Store.Current.Lines.Add(Encoding.UTF8.GetString(entry.Payload.Span)), default));
            return default;
        }

        public IStateMachineSnapshot Capture()
        {
            byte[] captured = Content;
            return StateMachineSnapshot.WrittenBy(content => content.Write(captured));
        }

        public void Restore(Stream content)
        {
            using var reader = new StreamReader(content);
            Store.Reset(new([.. reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)], default));
        }
    }

    private class Asynchronous(DurableHost host, Func<Task>? onChecksum) : Lines(host, onChecksum), IAsyncStateMachine
    {
        public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken) => Inner.ApplyAsync(batch, cancellationToken);

        public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => Inner.CaptureAsync(cancellationToken);

        public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken) =>
            Inner.RestoreAsync(content, position, cancellationToken);
    }

    private sealed class OnDisk(DurableHost host, Func<Task>? onChecksum) : Asynchronous(host, onChecksum), IDurableStateMachine
    {
        public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken) => Inner.OpenAsync(cancellationToken);

        public ValueTask FlushAsync(CancellationToken cancellationToken) => Inner.FlushAsync(cancellationToken);
    }
}
