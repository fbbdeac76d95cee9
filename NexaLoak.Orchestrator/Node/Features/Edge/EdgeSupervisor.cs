using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Runs HAProxy as the front door, and lets it follow the fleet. In the data plane it outlives the node.</summary>
internal sealed partial class EdgeSupervisor(
    EdgeSettings settings,
    string folder,
    ChildLauncher launcher,
    FleetState state,
    TimeProvider time,
    ILogger<EdgeSupervisor> logger,
    DataPlaneClient? dataPlane = null,
    IRaft? raft = null
) : Controller(time, logger)
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AdoptionTimeout = TimeSpan.FromSeconds(20);

    private readonly string _map = Path.Combine(folder, "countries.map");
    private readonly ChildRecord _record = new(Path.Combine(folder, "haproxy.pid"));
    private ProxyProcess? _process;

    // What HAProxy was told. Null when that is unknown, after a failed command: only a restart makes it known again.
    private EdgeTable? _table;

    /// <summary>The running HAProxy.</summary>
    public EdgeSocket Socket { get; } = new(Path.Combine(folder, "edge.sock"));

    /// <summary>Why this node must not run it; <c>null</c> if it may. The controller is then degraded, which the status shows.</summary>
    public string? Refusal { get; init; }

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (Refusal is not null)
        {
            throw new OperatorException(Refusal);
        }

        EdgeTable table = _process is { Exited.IsCompleted: false } && _table is not null
            ? _table
            : await AdoptAsync(cancellationToken) ?? await RestartAsync(cancellationToken);
        EdgeTable next = table.Follow(state.View.Fleet);
        foreach (string command in table.CommandsTo(next, _map))
        {
            _table = null;
            string answer = await Socket.AskAsync(command, Stopping);
            if (answer.Contains("No such", StringComparison.Ordinal) || answer.Contains("nvalid", StringComparison.Ordinal))
            {
                throw new OperatorException($"HAProxy rejected '{command}': {answer}");
            }
        }

        _table = next;
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => dataPlane is null ? StopProcessAsync() : Task.CompletedTask;

    private string Configuration() => EdgeConfiguration.Write(settings, Path.Combine(folder, "edge.sock"), _map);

    private string Label() => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{settings.Program}\n{Configuration()}")));

    /// <returns>The table of a HAProxy that an earlier node has left with the same settings; <c>null</c> if there is none.</returns>
    private async Task<EdgeTable?> AdoptAsync(CancellationToken cancellationToken)
    {
        if (dataPlane is null || _process is not null
            || await dataPlane.DescribeAsync(DataPlaneClient.EdgeProxy) is not { IsRunning: true } running
            || running.Label != Label() || await ReadTableAsync(cancellationToken) is not { } table)
        {
            return null;
        }

        Watch(ProxyProcess.Of(dataPlane, running.Pid, Stopping));
        LogAdopted();

        // Until then the state is older than HAProxy's table, and may have no servers at all.
        await (raft?.WhenReadyAsync(cancellationToken) ?? Task.CompletedTask);
        return _table = table;
    }

    private async Task<EdgeTable?> ReadTableAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AdoptionTimeout, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return EdgeTableReader.Parse(
                await Socket.AskAsync("show servers state", either.Token),
                settings.IsEntry ? "" : await Socket.AskAsync($"show map {_map}", either.Token));
        }
        catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogNotAdopted(error.Message);
            return null;
        }
    }

    private async Task<EdgeTable> RestartAsync(CancellationToken cancellationToken)
    {
        await StopProcessAsync();
        PrivateFile.CreateFolder(folder);
        string file = Path.Combine(folder, "haproxy.cfg");
        await File.WriteAllTextAsync(_map, "", cancellationToken);
        await File.WriteAllTextAsync(file, Configuration(), cancellationToken);
        await _record.EndAsync(cancellationToken);
        string[] command = [settings.Program, "-db", "-f", file];
        Watch(dataPlane is null
            ? ProxyProcess.Of(await launcher.StartAsync("HAProxy", command))
            : ProxyProcess.Of(dataPlane, await dataPlane.StartAsync(DataPlaneClient.EdgeProxy, command, Label()), Stopping));
        while (!await AnswersAsync(cancellationToken))
        {
            await Task.Delay(Again, Time, cancellationToken);
        }

        LogOpen(settings.Listen.ToString());
        return _table = EdgeTable.Empty;
    }

    private void Watch(ProxyProcess process)
    {
        _process = process;
        _record.Write(process.Pid);
        _ = WatchAsync(FailOnExitAsync(process), Stopping);
    }

    private async Task FailOnExitAsync(ProxyProcess process)
    {
        string lastLine = await process.Exited;
        if (Volatile.Read(ref _process) == process)
        {
            throw new OperatorException($"HAProxy has exited: {lastLine}");
        }
    }

    private async Task StopProcessAsync()
    {
        _table = null;
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await process.StopAsync();
        }
    }

    private async Task<bool> AnswersAsync(CancellationToken end)
    {
        try
        {
            return (await Socket.AskAsync("show info", end)).Length > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "The edge proxy is listening on {Place}.")]
    private partial void LogOpen(string place);

    [LoggerMessage(LogLevel.Information, "Adopted the running HAProxy.")]
    private partial void LogAdopted();

    [LoggerMessage(LogLevel.Warning, "The running HAProxy does not answer; restarting it: {Reason}")]
    private partial void LogNotAdopted(string reason);
}
