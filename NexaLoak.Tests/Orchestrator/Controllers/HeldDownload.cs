using System.Net;
using System.Net.Sockets;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>One download through a VPN server, far longer than any test, that advances only when the test reads from it.</summary>
internal sealed class HeldDownload : IDisposable
{
    // More than the buffers on the way can hold, so that a connection that was cut cannot deliver it.
    private const int Megabytes = 64;

    private readonly TcpClient _client = new();

    public async Task StartAsync(IPEndPoint server)
    {
        await _client.ConnectAsync(server);
        await _client.GetStream().WriteAsync(ByteSource.Request(V2Ray.User, int.MaxValue));
        await _client.GetStream().ReadExactlyAsync(new byte[ByteSource.Megabyte]).AsTask().WaitAsync(Eventually.Limit);
    }

    /// <exception cref="IOException">The connection was cut.</exception>
    public async Task ContinueAsync()
    {
        byte[] piece = new byte[ByteSource.Megabyte];
        for (int read = 0; read < Megabytes; read++)
        {
            await _client.GetStream().ReadExactlyAsync(piece).AsTask().WaitAsync(Eventually.Limit);
        }
    }

    public void Dispose() => _client.Dispose();
}
