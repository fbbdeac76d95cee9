using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Runs the engine in the data plane, where it outlives this node, and adopts the engine that an earlier node has left.</summary>
internal sealed class DataPlaneHost(
    VpnSite site,
    DataPlaneClient dataPlane,
    EngineShelf engines,
    OpenSessions sessions,
    TrafficMeter meter,
    AdoptedConfiguration adopted
) : IServiceHost
{
    /// <summary>The name of the engine's config file.</summary>
    public const string FileName = "vpn.json";

    // By it, a node that runs the engine as its child ends this one first, and the other way round.
    private readonly ChildRecord _record = new(Path.Combine(site.DataDirectory, "vpn.pid"));

    // Where the configuration is in the node's other role: a voter keeps it on disk, an exit node in memory.
    private readonly string _otherFile = Path.Combine(site.IsExit ? site.StateDirectory : site.RuntimeDirectory, FileName);
    private volatile bool _isRunning;

    /// <inheritdoc/>
    public string File { get; } = Path.Combine(site.DataDirectory, FileName);

    private bool HasOtherFile => _otherFile != File && System.IO.File.Exists(_otherFile);

    /// <summary>The config's hash and the engine that a label names; <c>null</c> if it is not an engine's label.</summary>
    public static (string Hash, Engine Engine)? ParseLabel(string label) =>
        label.Split(' ', 4) is [var hash, var kind, var version, var program]
            ? (hash, new Engine(program, Enum.Parse<EngineKind>(kind), Version.Parse(version)))
            : null;

    /// <summary>Takes over a running engine, or stops it if it does not run by <see cref="File"/>. Call it before anything else.</summary>
    /// <returns>Whether an engine was adopted.</returns>
    public async Task<bool> AdoptAsync()
    {
        DataPlaneReply engine = await dataPlane.DescribeAsync(DataPlaneClient.Engine);
        if (!engine.IsRunning)
        {
            return false;
        }

        // Every start deletes the other file, so one that exists is from a role change since then.
        if (HasOtherFile)
        {
            AtomicFile.Copy(_otherFile, File);
            System.IO.File.Delete(_otherFile);
        }

        if (!System.IO.File.Exists(File))
        {
            // The node's files were deleted: the engine serves the users of a fleet that this server has left.
            await dataPlane.StopAsync(DataPlaneClient.Engine);
            return false;
        }

        string configuration = ConfigFile.Read(File);
        sessions.Follow(new DataPlaneConnections(dataPlane, engine.Pid));
        await meter.ResumeAsync(engine.Note, SaveReadingAsync, Splice.SocketsOf(configuration, sessions.List));
        if (ParseLabel(engine.Label) is not (var hash, var program) || hash != Hash(configuration))
        {
            // The last node ended between writing a configuration and restarting the engine.
            await StopAsync(CancellationToken.None);
            return false;
        }

        engines.Adopt(program);
        adopted.OnAdopted(configuration);
        Follow(engine.Pid);

        // The last node may have ended between removing users and disconnecting them.
        sessions.EndAllExcept(UserLists.LabelsIn(System.IO.File.ReadLines(File)).ToHashSet());
        return true;
    }

    /// <inheritdoc/>
    public Task ConfigureAsync(Action<Stream> configuration, CancellationToken cancellationToken)
    {
        PrivateFile.Replace(File, configuration);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<bool> IsRunningAsync(CancellationToken cancellationToken) => Task.FromResult(_isRunning);

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Engine engine = await engines.TakeAsync(File, cancellationToken);
        await StopAsync(cancellationToken);
        await _record.EndAsync(CancellationToken.None);
        if (HasOtherFile)
        {
            System.IO.File.Delete(_otherFile);
        }

        if (site.UsersSocket.Length > 0)
        {
            // A killed engine leaves its socket, which keeps the next one from starting. Earlier versions had it beside the configuration.
            System.IO.File.Delete(site.UsersSocket);
            System.IO.File.Delete(Path.Combine(site.DataDirectory, Path.GetFileName(site.UsersSocket)));
        }

        string configuration = ConfigFile.Read(File);
        adopted.OnStarting(configuration);
        await meter.ResumeAsync(ByteString.Empty, SaveReadingAsync, Splice.SocketsOf(configuration, sessions.List));
        string label = $"{Hash(configuration)} {engine.Kind} {engine.Version} {engine.Program}";
        Dictionary<string, string> variables = EngineEnvironment.For(configuration);
        IReadOnlyList<string> command = engine.Run(File);
        Follow(await dataPlane.StartAsync(DataPlaneClient.Engine, command, label, EngineNeeds.Of(command, File), variables));
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await meter.EndAsync(new Stopper(dataPlane), sessions.EndAll);
        Forget();
    }

    /// <inheritdoc/>
    public async Task<string> WaitForEndAsync(CancellationToken cancellationToken)
    {
        DataPlaneReply end = await dataPlane.WaitForExitAsync(DataPlaneClient.Engine, cancellationToken);
        string lastLine = ConfigFile.HideSecrets(end.LastLine, File);

        // The caller of a cancelled wait may have started the next engine already.
        cancellationToken.ThrowIfCancellationRequested();
        Forget();
        return end.IsStopping ? ProcessSupervisor.StoppedOnPurpose
            : end.Pid == 0 ? $"The VPN service stopped together with {DataPlaneClient.Unit}. See 'journalctl -u {DataPlaneClient.Unit}'."
            : $"The VPN service exited with code {end.ExitCode}: {EngineMemory.ExplainExit(end.ExitCode, lastLine)}";
    }

    /// <summary>Leaves the engine running, after a last reading of its counters in case the machine is shutting down.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isRunning)
        {
            _isRunning = false;
            await meter.ReadAsync(CancellationToken.None);
            Forget();
        }
    }

    // Users come and go without a restart, so they are left out.
    private static string Hash(string configuration) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(UserLists.Without(configuration))));

    private Task SaveReadingAsync(ByteString reading) => dataPlane.SaveNoteAsync(DataPlaneClient.Engine, reading);

    private void Follow(int pid)
    {
        _record.Write(pid);
        sessions.Follow(new DataPlaneConnections(dataPlane, pid));
        _isRunning = true;
    }

    private void Forget()
    {
        _isRunning = false;
        sessions.Follow(connections: null);
    }

    private sealed class Stopper(DataPlaneClient dataPlane) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => new(dataPlane.StopAsync(DataPlaneClient.Engine));
    }
}
