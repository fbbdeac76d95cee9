using System.Buffers;
using System.Net.Sockets;

namespace Raft.Transport.Grpc.Peers;

/// <summary>
/// A connection that sends a large frame in few pieces. HTTP/2 and TLS write it 16 KiB at a time, and each of those would be a call of the system, and
/// wake the peer. What was not announced goes at once. For one writer at a time.
/// </summary>
internal sealed class GatheringStream : NetworkStream
{
    /// <summary>Most that is held.</summary>
    public const int PieceBytes = 128 << 10;

    /// <summary>How long. The rest of a frame does not come while HTTP/2 waits for the peer to make room, which may need just what is held.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(5);

    private const int RecordBytes = 16 << 10;

    private readonly Lock _gate = new();
    private readonly ITimer _overdue;
    private Task _sending = Task.CompletedTask;
    private byte[]? _piece;
    private int _held;
    private int _expected;

    public GatheringStream(Socket socket, TimeProvider time)
        : base(socket, ownsSocket: true)
        => _overdue = time.CreateTimer(_ => StopWaiting(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Announces that at least so many bytes are about to be written.</summary>
    public void Expect(int bytes)
    {
        lock (_gate)
        {
            _expected = bytes > RecordBytes ? bytes : 0;
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        => WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            _expected = Math.Max(0, _expected - buffer.Length);
            if (_expected == 0 && _piece is null && _sending.IsCompletedSuccessfully)
            {
                return base.WriteAsync(buffer, cancellationToken);
            }

            Hold(buffer.Span);
            if (_expected == 0)
            {
                SendHeld();
            }

            return new ValueTask(_sending.WaitAsync(cancellationToken));
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _overdue.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Hold(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_piece is null)
            {
                _piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
                _overdue.Change(Patience, Timeout.InfiniteTimeSpan);
            }

            int count = Math.Min(bytes.Length, PieceBytes - _held);
            bytes[..count].CopyTo(_piece.AsSpan(_held));
            bytes = bytes[count..];
            _held += count;
            if (_held == PieceBytes)
            {
                SendHeld();
            }
        }
    }

    /// <summary>The next write is told when this fails.</summary>
    private void StopWaiting()
    {
        lock (_gate)
        {
            if (_piece is not null)
            {
                _expected = 0;
                SendHeld();
            }
        }
    }

    private void SendHeld()
    {
        if (_piece is not null)
        {
            _sending = SendAfterAsync(_sending, _piece, _held);
            (_piece, _held) = (null, 0);
        }
    }

    private async Task SendAfterAsync(Task before, byte[] piece, int length)
    {
        await before.ConfigureAwait(false);
        await base.WriteAsync(piece.AsMemory(0, length), CancellationToken.None).ConfigureAwait(false);
        ArrayPool<byte>.Shared.Return(piece);
    }
}
