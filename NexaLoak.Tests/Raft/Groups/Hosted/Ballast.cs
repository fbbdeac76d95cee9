using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Counts the bytes of its commands, and writes snapshots of that size.</summary>
internal sealed class Ballast : ISnapshotStateMachine, IDisposable
{
    private long _bytes;
    private volatile bool _isDisposed;

    public long Bytes => Interlocked.Read(ref _bytes);

    public bool IsDisposed => _isDisposed;

    /// <summary>Runs in each call, with the call's name.</summary>
    public Action<string> OnCall { get; init; } = static _ => { };

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        OnCall(nameof(Apply));
        Interlocked.Add(ref _bytes, entry.Payload.Length);
        return default;
    }

    public IStateMachineSnapshot Capture()
    {
        long bytes = Bytes;
        return StateMachineSnapshot.WrittenBy(content =>
        {
            OnCall(nameof(IStateMachineSnapshot.WriteTo));
            content.Write(BitConverter.GetBytes(bytes));
            content.Write(new byte[bytes]);
        });
    }

    public void Restore(Stream content)
    {
        OnCall(nameof(Restore));
        Interlocked.Exchange(ref _bytes, new BinaryReader(content).ReadInt64());
    }

    public void Dispose() => _isDisposed = true;
}
