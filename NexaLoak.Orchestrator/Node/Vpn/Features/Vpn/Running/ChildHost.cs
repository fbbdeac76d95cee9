using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Runs the service as a child of this process, which ends with it.</summary>
internal sealed class ChildHost(
    VpnSite site, ChildLauncher launcher, EngineShelf engines, OpenSessions sessions, TrafficMeter meter, EngineLog log) : IServiceHost
{
    // Not every engine can be made to end with this process: see ChildLauncher.
    private readonly ChildRecord _record = new(Path.Combine(site.DataDirectory, "vpn.pid"));
    private ChildProcess? _process;

    /// <inheritdoc/>
    public string File { get; } = Path.Combine(site.DataDirectory, "vpn.json");

    /// <inheritdoc/>
    public Task ConfigureAsync(Action<Stream> configuration, CancellationToken cancellationToken)
    {
        PrivateFile.Replace(File, configuration);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<bool> IsRunningAsync(CancellationToken cancellationToken) => Task.FromResult(_process is { Exited.IsCompleted: false });

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Engine engine = await engines.TakeAsync(File, cancellationToken);
        await DisposeAsync();

        // V2Ray lets two of its processes share a port, and users would meet either.
        await _record.EndAsync(cancellationToken);
        if (site.UsersSocket.Length > 0)
        {
            // One that was killed leaves its socket, and the next one would not start for it.
            System.IO.File.Delete(site.UsersSocket);
        }

        log.Configure(File);
        string configuration = System.IO.File.Exists(File) ? ConfigFile.Read(File) : "{}";
        await meter.BeginAsync(Splice.SocketsOf(configuration, sessions.List));
        ListenerPorts ports = ChildConnections.ReadPorts(configuration);
        _process = await launcher.StartAsync("The VPN service", engine.Run(File), EngineEnvironment.For(configuration));
        sessions.Follow(_process, ports);
        _process.Said += log.Write;
        _record.Write(_process.Pid);
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    /// <inheritdoc/>
    public async Task<string> WaitForEndAsync(CancellationToken cancellationToken)
    {
        int code = await _process!.Exited.WaitAsync(cancellationToken);
        string words = new ProgramOutcome(code == 0, log.Diagnostics(_process.LastLines)).LastLine;
        return $"The VPN service exited with code {code}: {EngineMemory.ExplainExit(code, ConfigFile.HideSecrets(words, File))}";
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await meter.EndAsync(process, sessions.EndAll);
        }
    }
}
