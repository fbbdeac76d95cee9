using Raft.Core.Log;
using Raft.Core.Storage;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>Counts the syncs of a storage: each makes durable, and reports as one, what had gathered.</summary>
internal sealed class CountingStorage(IRaftStorage inner) : IRaftStorage, IStorageListener
{
    private IStorageListener? _listener;
    private long _syncs;
    private long _snapshots;

    public long Snapshots => Interlocked.Read(ref _snapshots);

    public long Syncs => Interlocked.Read(ref _syncs);

    /// <inheritdoc/>
    public RecoveredState Recovered => inner.Recovered;

    public ulong StorageId => inner.StorageId;

    /// <inheritdoc/>
    public int MaxPayloadBytes => inner.MaxPayloadBytes;

    /// <inheritdoc/>
    public void Start(IStorageListener listener)
    {
        _listener = listener;
        inner.Start(this);
    }

    /// <inheritdoc/>
    public void Enqueue(in StorageWrite write) => inner.Enqueue(write);

    /// <inheritdoc/>
    public void Read(ulong from, ulong to, long maxBytes, ICollection<Entry> into) => inner.Read(from, to, maxBytes, into);

    /// <inheritdoc/>
    public void WriteStateRecord(ReadOnlySpan<byte> record) => inner.WriteStateRecord(record);

    public ISnapshotWriter CreateSnapshot()
    {
        Interlocked.Increment(ref _snapshots);
        return inner.CreateSnapshot();
    }

    /// <inheritdoc/>
    public Stream OpenSnapshot(SnapshotMetadata snapshot) => inner.OpenSnapshot(snapshot);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => inner.DisposeAsync();

    /// <inheritdoc/>
    public void OnPersisted(ulong sequence)
    {
        Interlocked.Increment(ref _syncs);
        _listener!.OnPersisted(sequence);
    }

    /// <inheritdoc/>
    public void OnFailed(Exception error) => _listener!.OnFailed(error);
}
