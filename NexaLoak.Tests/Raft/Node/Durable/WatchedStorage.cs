using Raft.Core.Log;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>Counts the snapshots that a node opens, and can fail their checksum.</summary>
internal sealed class WatchedStorage(IRaftStorage inner) : IRaftStorage
{
    public int SnapshotsOpened { get; private set; }

    /// <summary>Reading a snapshot fails at its end, where a storage verifies the checksum.</summary>
    public bool CorruptsSnapshots { get; set; }

    public RecoveredState Recovered => inner.Recovered;

    public ulong StorageId => inner.StorageId;

    public void Start(IStorageListener listener) => inner.Start(listener);

    public void Enqueue(in StorageWrite write) => inner.Enqueue(write);

    public void Read(ulong from, ulong to, long maxBytes, ICollection<Entry> into) => inner.Read(from, to, maxBytes, into);

    public void WriteStateRecord(ReadOnlySpan<byte> record) => inner.WriteStateRecord(record);

    public ISnapshotWriter CreateSnapshot() => inner.CreateSnapshot();

    public Stream OpenSnapshot(SnapshotMetadata snapshot)
    {
        SnapshotsOpened++;
        Stream content = inner.OpenSnapshot(snapshot);
        return CorruptsSnapshots ? new CorruptStream(((MemoryStream)content).ToArray()) : content;
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private sealed class CorruptStream(byte[] content) : MemoryStream(content)
    {
        public override int Read(byte[] buffer, int offset, int count) =>
            base.Read(buffer, offset, count) is > 0 and int read ? read : throw new StorageCorruptedException("The checksum is wrong.");
    }
}
