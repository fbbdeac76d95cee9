namespace Raft.Core.StateMachine.Pieces;

/// <summary>Passes the JSON of a snapshot on to its destination, and to the check.</summary>
internal sealed class PieceStream(Stream content, PieceCheck check) : Stream
{
    /// <summary>An exception came from the destination, and so says nothing about the state.</summary>
    public bool HasDestinationFailed { get; private set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        HasDestinationFailed = true;
        content.Write(buffer);
        HasDestinationFailed = false;
        check.Append(buffer);
    }

    /// <summary>The storage flushes a snapshot when it seals it.</summary>
    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
