using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Keeps a second engine process running as the client: starting one per round would cost too much CPU. Thread-safe.</summary>
internal sealed partial class CheckClient(
    VpnSite site,
    IVpnEngine engine,
    ChildLauncher launcher,
    TimeProvider time,
    ILogger<CheckClient> logger
) : IAsyncDisposable
{
    private const string NotRunning = "the check client does not start; see the log";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly string _file = Path.Combine(site.RuntimeDirectory, "check-client.json");
    private readonly string _password = Guid.NewGuid().ToString("N");
    private ChildProcess? _process;
    private Tunnel[] _tunnels = [];
    private string _version = "";
    private string _configuration = "";
    private long _started;
    private bool _isListening;
    private int _pauses;

    /// <summary>Whether <see cref="PauseAsync"/> keeps the client stopped.</summary>
    public bool IsPaused => Volatile.Read(ref _pauses) > 0;

    /// <summary>Starts the client unless it runs with these settings, and waits until it listens.</summary>
    /// <param name="outbounds">The client's outbounds.</param>
    /// <param name="transport">The global transport settings of the server's configuration.</param>
    /// <param name="engineRun">Counts the starts of the server's engine, whose version may change with each.</param>
    /// <param name="cancellationToken">Ends the wait. The client goes on starting.</param>
    /// <returns>One tunnel for each outbound.</returns>
    /// <exception cref="OperatorException">The client does not start.</exception>
    public async Task<IReadOnlyList<Tunnel>> OpenAsync(
        JsonArray outbounds,
        JsonNode? transport,
        int engineRun,
        CancellationToken cancellationToken
    )
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            if (IsPaused)
            {
                throw new OperatorException("the checks pause while the server drains");
            }

            string version = $"{engineRun} {outbounds.ToJsonString()} {transport?.ToJsonString()}";
            bool hasEnded = _process is not { Exited.IsCompleted: false };
            if (version != _version || (hasEnded && (_isListening || time.GetElapsedTime(_started) >= RetryDelay)))
            {
                await StartAsync(outbounds, transport, version, cancellationToken);
            }

            while (!_isListening)
            {
                await PollAsync(cancellationToken);
            }

            return _tunnels;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Has the client replaced in the next round, if this tunnel belongs to the current one.</summary>
    public async Task DiscardAsync(Tunnel tunnel, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        _version = _tunnels.Contains(tunnel) ? "" : _version;
        _gate.Release();
    }

    /// <summary>Stops the client, which closes its connections to the engine, and keeps it stopped until the result is disposed.</summary>
    public async Task<IDisposable> PauseAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            _version = "";
            await StopAsync();
            Interlocked.Increment(ref _pauses);
            return new Pause(this);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _gate.Dispose();
    }

    private async Task StartAsync(JsonArray outbounds, JsonNode? transport, string version, CancellationToken cancellationToken)
    {
        _version = "";
        await StopAsync();
        try
        {
            IReadOnlyList<string> command = (await engine.FindAsync(_file, cancellationToken)).Command;
            IReadOnlyList<int> ports = FreePorts.Find([IPAddress.Loopback], outbounds.Count);
            PrivateFile.CreateFolder(site.RuntimeDirectory);
            _configuration = ClientConfiguration.Write(outbounds, transport, ports, _password);
            PrivateFile.Replace(_file, _configuration);
            _process = await launcher.StartAsync("The check client", command);
            _tunnels = [.. ports.Select(port => new Tunnel(new IPEndPoint(IPAddress.Loopback, port), _password))];
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            LogNotStarted(error.Message);
        }

        (_version, _started) = (version, time.GetTimestamp());
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (_process is { Exited.IsCompleted: true })
        {
            LogNotStarted(PrivateValues.Hide(new ProgramOutcome(false, _process.LastLines).LastLine, _configuration));
            await StopAsync();
        }

        if (_process is null)
        {
            throw new OperatorException(NotRunning);
        }

        await Task.Delay(PollInterval, time, cancellationToken);
        _isListening = (await Task.WhenAll(_tunnels.Select(tunnel => tunnel.IsAliveAsync(time, cancellationToken)))).All(isAlive =>
            isAlive
        );
    }

    private async Task StopAsync()
    {
        _isListening = false;
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
            if (File.Exists(_file))
            {
                File.Delete(_file);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "Failed to start the client for end-to-end checks; the inbounds are unchecked: {Reason}")]
    private partial void LogNotStarted(string reason);

    private sealed class Pause(CheckClient client) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref client._pauses);
    }
}
