using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>Forwards TCP connections on loopback, and counts the bytes in both directions.</summary>
internal sealed class MeteredProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private readonly Func<TcpClient> _open;
    private long _bytes;

    /// <param name="target">Where the connections lead.</param>
    /// <param name="open">Opens their sockets, for a target in another network namespace.</param>
    public MeteredProxy(Uri target, Func<TcpClient>? open = null)
    {
        _open = open ?? (() => new TcpClient());
        _listener.Start();
        _accepting = AcceptAsync(target);
    }

    public Uri Address => new($"http://{_listener.LocalEndpoint}/");

    public long Bytes => Interlocked.Read(ref _bytes);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(Uri target)
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptTcpClientAsync(_stop.Token), target));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ForwardAsync(TcpClient accepted, Uri target)
    {
        using TcpClient client = accepted;
        using TcpClient server = _open();
        await server.ConnectAsync(target.Host, target.Port);
        (Stream near, Stream far) = (client.GetStream(), server.GetStream());
        await Task.WhenAny(CopyAsync(near, far), CopyAsync(far, near));
    }

    private async Task CopyAsync(Stream from, Stream to)
    {
        byte[] buffer = new byte[16 << 10];
        while (await from.ReadAsync(buffer, _stop.Token) is > 0 and var count)
        {
            Interlocked.Add(ref _bytes, count);
            await to.WriteAsync(buffer.AsMemory(0, count), _stop.Token);
        }
    }
}
