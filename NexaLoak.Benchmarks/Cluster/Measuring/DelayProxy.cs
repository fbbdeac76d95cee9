using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>
/// A TCP proxy that delays both directions without limiting their bandwidth. It uses blocking threads, because .NET's timers are too coarse
/// for a delay of one millisecond.
/// </summary>
internal sealed class DelayProxy : IAsyncDisposable
{
    private const int BufferBytes = 64 << 10;

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _stop = new();
    private readonly IPEndPoint _target;
    private readonly TimeSpan _delay;
    private readonly Task _accepting;

    public DelayProxy(IPEndPoint target, TimeSpan roundTrip)
    {
        (_target, _delay) = (target, roundTrip / 2);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndPoint!;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ForwardAsync(Socket client)
    {
        var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using CancellationTokenRegistration stop = _stop.Token.Register(Close);
        await RunOnThread(() =>
        {
            client.NoDelay = server.NoDelay = true;
            server.Connect(_target);
        });
        await Task.WhenAll(CopyAsync(client, server), CopyAsync(server, client));

        async Task CopyAsync(Socket from, Socket to)
        {
            using BlockingCollection<(long Received, byte[] Bytes)> queue = [];
            Task receiving = RunOnThread(() => Receive(from, queue));
            await RunOnThread(() => Send(queue, to));
            Close();
            await receiving;
        }

        void Close()
        {
            client.Dispose();
            server.Dispose();
        }
    }

    private static void Receive(Socket from, BlockingCollection<(long, byte[])> queue)
    {
        byte[] buffer = new byte[BufferBytes];
        try
        {
            for (int read; (read = from.Receive(buffer)) > 0; )
            {
                queue.Add((Stopwatch.GetTimestamp(), buffer[..read]));
            }
        }
        finally
        {
            queue.CompleteAdding();
        }
    }

    private void Send(BlockingCollection<(long, byte[])> queue, Socket to)
    {
        foreach ((long received, byte[] bytes) in queue.GetConsumingEnumerable())
        {
            for (TimeSpan left; (left = _delay - Stopwatch.GetElapsedTime(received)) > TimeSpan.Zero; )
            {
                _ = Sleep((uint)left.TotalMicroseconds);
            }

            to.Send(bytes);
        }
    }

    private static Task RunOnThread(Action work)
    {
        return Task.Factory.StartNew(Run, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void Run()
        {
            try
            {
                work();
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // One side has closed or refused the connection. The caller closes the other.
            }
        }
    }

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int Sleep(uint microseconds);
}
