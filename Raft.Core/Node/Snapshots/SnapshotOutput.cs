namespace Raft.Core.Node.Snapshots;

/// <summary>
/// The content of a snapshot as a state machine writes it. Closing it closes nothing: the snapshot is sealed afterwards. Once the snapshot is given up, whoever goes on
/// writing is told by an exception.
/// </summary>
internal sealed class SnapshotOutput(Stream content, Action onWritten, CancellationToken givenUp) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => content.Length;

    public override long Position
    {
        get => content.Position;
        set => throw NotInOrder();
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        givenUp.ThrowIfCancellationRequested();
        content.Write(buffer);
        onWritten();
    }

    public override void Flush()
    {
        givenUp.ThrowIfCancellationRequested();
        content.Flush();
    }

    public override int Read(byte[] buffer, int offset, int count) => throw NotInOrder();

    public override long Seek(long offset, SeekOrigin origin) => throw NotInOrder();

    public override void SetLength(long value) => throw NotInOrder();

    private static NotSupportedException NotInOrder() => new("A snapshot must be written sequentially.");
}
