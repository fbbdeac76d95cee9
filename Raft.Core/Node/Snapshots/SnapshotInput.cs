using Raft.Core.Storage;

namespace Raft.Core.Node.Snapshots;

/// <summary>
/// A snapshot's content, as the state machine reads it. Disposing it leaves the inner stream open, because the checksum is verified only by
/// a complete read: the node afterwards reads what the state machine skipped.
/// </summary>
internal sealed class SnapshotInput(Stream content) : Stream
{
    private long _covered;

    public override bool CanRead => true;

    public override bool CanSeek => content.CanSeek;

    public override bool CanWrite => false;

    public override long Length => content.Length;

    public override long Position
    {
        get => content.Position;
        set => content.Position = value;
    }

    /// <summary>Reads the byte that precedes the state.</summary>
    /// <exception cref="StorageCorruptedException">No state follows that this version can read.</exception>
    public void ReadVersion(SnapshotMetadata snapshot)
    {
        if (ReadByte() != SnapshotSaver.ContentVersion)
        {
            throw new StorageCorruptedException(CheckpointSnapshot.Is(snapshot)
                ? $"The snapshot at {snapshot.Id} holds no state, because an IDurableStateMachine wrote it. Start that state machine."
                : $"The snapshot at {snapshot.Id} has a format that this version cannot read.");
        }
    }

    /// <summary>Reads whatever was not read yet.</summary>
    public void ReadRest()
    {
        if (Position != _covered)
        {
            Position = _covered;
        }

        CopyTo(Null);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        long from = content.Position;
        int count = content.Read(buffer);
        _covered = from <= _covered ? Math.Max(_covered, from + count) : _covered;
        return count;
    }

    public override long Seek(long offset, SeekOrigin origin) => content.Seek(offset, origin);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw Sealed();

    public override void Write(byte[] buffer, int offset, int count) => throw Sealed();

    private static NotSupportedException Sealed() => new("A sealed snapshot is read-only.");
}
