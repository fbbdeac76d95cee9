using System.Buffers.Binary;
using System.Net.Sockets;

namespace NexaLoak.Tests.Transport;

/// <summary>Carries a client's TLS 1.3 handshake up to its certificate, and ends it before the proof that the client has the key.</summary>
internal sealed class UnprovenCertificateStream(Socket socket) : NetworkStream(socket)
{
    private const int HeaderLength = 5;
    private const byte EncryptedRecord = 0x17;

    private bool _hasEnded;

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!_hasEnded && !buffer.IsEmpty)
        {
            int length = HeaderLength + BinaryPrimitives.ReadUInt16BigEndian(buffer.Span[3..]);
            await base.WriteAsync(buffer[..length], cancellationToken);
            _hasEnded = buffer.Span[0] == EncryptedRecord;
            buffer = buffer[length..];
        }

        if (_hasEnded)
        {
            Socket.Shutdown(SocketShutdown.Send);
        }
    }
}
