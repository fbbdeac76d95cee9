using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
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
            for (int sent = 0; sent < Packets; sent++)
            {
                await socket.SendAsync(Obfuscate(VersionRequest(), password), either.Token);
            }

            await socket.ReceiveAsync(new byte[QuicPacketBytes], either.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    // A long header with the version, a destination connection ID of eight random bytes, and an empty source connection ID.
    private static byte[] VersionRequest()
    {
        byte[] start = [0xc0, 0x1a, 0x2a, 0x3a, 0x4a, 8, .. RandomNumberGenerator.GetBytes(8), 0];
        return [.. start, .. RandomNumberGenerator.GetBytes(QuicPacketBytes - start.Length)];
    }

    // Salamander sends a salt, and the packet XORed with the BLAKE2b-256 hash of the password and that salt.
    private static byte[] Obfuscate(byte[] packet, string password)
    {
        if (password.Length == 0)
        {
            return packet;
        }

        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        var hash = new Blake2bDigest(256);
        byte[] key = new byte[hash.GetDigestSize()];
        hash.BlockUpdate([.. Encoding.UTF8.GetBytes(password), .. salt]);
        hash.DoFinal(key);
        return [.. salt, .. packet.Select((value, index) => (byte)(value ^ key[index % key.Length]))];
    }
}
