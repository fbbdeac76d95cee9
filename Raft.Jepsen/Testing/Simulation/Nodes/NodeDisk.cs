using Raft.Core.Log;
using Raft.Core.Storage;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A storage whose writes take virtual time. A crash keeps a random prefix of those under way.</summary>
/// <param name="world">The run.</param>
/// <param name="id">The storage ID.</param>
/// <param name="device">Another storage on the same device, whose delays apply to this one.</param>
internal sealed class NodeDisk(NodeWorld world, ulong id, NodeDisk? device = null) : IRaftStorage
{
    private const long UsualLatency = 2 * NodeWorld.Millisecond;

    private readonly MemoryStorage _inner = new(completeAtOnce: false) { StorageId = id };
    private int _generation;
    private bool _isSyncing;
    private bool _isStarted;
    private bool _isOffline;

    /// <summary>Microseconds that each sync takes in addition.</summary>
    public long ExtraLatency { get; set; }

    /// <summary>No sync ends before this time.</summary>
    public long HungUntil { get; set; }

    public bool IsIdle => _inner.PendingWrites == 0;

    public RecoveredState Recovered => _inner.Recovered;

    public ulong StorageId => id;

    private NodeDisk Device => device ?? this;

    /// <summary>Runs an offline tool. Its writes to any storage on this device complete at once.</summary>
    public void Prepare(Func<IRaftStorage, Task> tool)
    {
        _isOffline = true;
        tool(this).GetAwaiter().GetResult();
        _isOffline = false;
    }

    public void Start(IStorageListener listener)
    {
        _isStarted = true;
        _inner.Start(listener);
    }

    public void Enqueue(in StorageWrite write)
    {
        _inner.Enqueue(write);
        if (Device._isOffline)
        {
            _inner.CompleteWrites();
        }

        Sync();
    }

    /// <summary>Ends the node that uses the disk, as the end of its process would.</summary>
    public void Crash()
    {
        if (!_isStarted)
        {
            return;
        }

        _inner.CompleteWrites(world.Random.Below(_inner.PendingWrites + 1));
        (_isSyncing, _generation) = (false, _generation + 1);
        _inner.Fail(new IOException("The process has ended."));
    }

    public void Read(ulong from, ulong to, long maxBytes, ICollection<Entry> into) => _inner.Read(from, to, maxBytes, into);

    public void WriteStateRecord(ReadOnlySpan<byte> record) => _inner.WriteStateRecord(record);

    public ISnapshotWriter CreateSnapshot() => _inner.CreateSnapshot();

    public Stream OpenSnapshot(SnapshotMetadata snapshot) => _inner.OpenSnapshot(snapshot);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private void Sync()
    {
        if (_isSyncing || IsIdle)
        {
            return;
        }

        _isSyncing = true;
        (int generation, int writes) = (_generation, _inner.PendingWrites);
        world.In(Math.Max(0, Device.HungUntil - world.Now) + Device.ExtraLatency + world.Random.Wait(UsualLatency), () =>
        {
            if (generation == _generation)
            {
                _isSyncing = false;
                _inner.CompleteWrites(writes);
                Sync();
            }
        });
    }
}
