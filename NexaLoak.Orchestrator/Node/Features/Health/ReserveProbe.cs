using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Xray.Links;
using Org.BouncyCastle.Crypto.Digests;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// Tests a TCP port with a half-open connection, which never reaches a REALITY target. To a Hysteria2 port it sends a QUIC packet of an
/// unknown version, which a server answers with its own versions.
/// </summary>
internal sealed class ReserveProbe(TimeProvider time) : IReserveProbe
{
    // RFC 9000, sections 5.2.2 and 15: smaller packets get no answer, and no server supports a version of the form 0x?a?a?a?a.
    private const int QuicPacketBytes = 1200;
    private const int Packets = 3;
    private const int SaltBytes = 8;
    private const byte ConnectionIdBytes = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <inheritdoc/>
    public async Task<bool> AnswersAsync(IPAddress address, ClientServer entry, CancellationToken cancellationToken)
    {
        var port = new IPEndPoint(address, entry.Port);
        var options = new HealthOptions { ProbeTimeout = Timeout };
        return entry.IsDatagram
            ? await AnswersQuicAsync(port, entry.SalamanderPassword, cancellationToken)
            : await ServiceProbe.AskHalfOpenAsync(port, options, time, static () => { }, cancellationToken) == ProbeResult.Success;
    }

    private async Task<bool> AnswersQuicAsync(IPEndPoint port, string password, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var socket = new Socket(port.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            await socket.ConnectAsync(port, either.Token);
            byte[] id = RandomNumberGenerator.GetBytes(ConnectionIdBytes);
            for (int sent = 0; sent < Packets; sent++)
            {
                await socket.SendAsync(Obfuscate(VersionRequest(id), password), either.Token);
            }

            // A server with another password reads random bytes, and answers those too when they happen to look like a request.
            byte[] reply = new byte[QuicPacketBytes];
            int length;
            do
            {
                length = await socket.ReceiveAsync(reply, either.Token);
            } while (!IsVersionList(Deobfuscate(reply[..length], password), id));

            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    // A long header with the version, a destination connection ID, and an empty source connection ID.
    private static byte[] VersionRequest(byte[] id)
    {
        byte[] start = [0xc0, 0x1a, 0x2a, 0x3a, 0x4a, ConnectionIdBytes, .. id, 0];
        return [.. start, .. RandomNumberGenerator.GetBytes(QuicPacketBytes - start.Length)];
    }

    // RFC 9000, section 17.2.1: the version is 0, and the connection IDs are swapped.
    private static bool IsVersionList(byte[] packet, byte[] id) =>
        packet is [_, 0, 0, 0, 0, 0, ConnectionIdBytes, .. var rest] && rest.AsSpan().StartsWith(id);

    // Salamander sends a salt, and the packet XORed with the BLAKE2b-256 hash of the password and that salt.
    private static byte[] Obfuscate(byte[] packet, string password)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        return password.Length == 0 ? packet : [.. salt, .. Xor(packet, password, salt)];
    }

    private static byte[] Deobfuscate(byte[] packet, string password) =>
        password.Length == 0 ? packet : [.. Xor(packet.Skip(SaltBytes), password, packet.Take(SaltBytes))];

    private static IEnumerable<byte> Xor(IEnumerable<byte> packet, string password, IEnumerable<byte> salt)
    {
        var hash = new Blake2bDigest(256);
        byte[] key = new byte[hash.GetDigestSize()];
        hash.BlockUpdate([.. Encoding.UTF8.GetBytes(password), .. salt]);
        hash.DoFinal(key);
        return packet.Select((value, index) => (byte)(value ^ key[index % key.Length]));
    }
}
