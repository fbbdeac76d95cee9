using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A data plane in this process, which starts again on the same socket after each exit, as under systemd.</summary>
internal sealed class LocalDataPlane : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly ChildLauncher _launcher = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _run;
    private int _exits;

    public LocalDataPlane()
    {
        string path = Path.Combine(_folder.Path, "plane.sock");
        EndPoint = new UnixDomainSocketEndPoint(path);
        _listener.Bind(EndPoint);
        _listener.Listen();
        Client = new DataPlaneClient(path);
        _run = Task.Run(RunAsync);
    }

    public UnixDomainSocketEndPoint EndPoint { get; }

    public DataPlaneClient Client { get; }

    /// <summary>Whether another package was installed during its first run.</summary>
    public bool IsOutdated { get; set; }

    /// <summary>How often it has exited by itself.</summary>
    public int Exits => Volatile.Read(ref _exits);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _listener.Dispose();
        _launcher.Dispose();
        _folder.Dispose();
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await new DataPlaneServer(_launcher, () => IsOutdated && Exits == 0, TimeProvider.System, NullLoggerFactory.Instance).RunAsync(
                _listener,
                _stop.Token
            );
            Interlocked.Increment(ref _exits);
        }
    }
}
