using System.Net.Sockets;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Runs HAProxy as the front door, and lets it follow the fleet.</summary>
internal sealed partial class EdgeSupervisor(
    EdgeSettings settings,
    string folder,
    ChildLauncher launcher,
    FleetState state,
    TimeProvider time,
    ILogger<EdgeSupervisor> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    private readonly string _map = Path.Combine(folder, "countries.map");
    private readonly ChildRecord _record = new(Path.Combine(folder, "haproxy.pid"));
    private ChildProcess? _process;

    // What HAProxy was told. Null when that is unknown, after a failed command: only a restart makes it known again.
    private EdgeTable? _table;

    /// <summary>The running HAProxy.</summary>
    public EdgeSocket Socket { get; } = new(Path.Combine(folder, "edge.sock"));

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        EdgeTable table = _process is { Exited.IsCompleted: false } && _table is not null ? _table : await RestartAsync(cancellationToken);
        EdgeTable next = table.Follow(state.View.Fleet);
        foreach (string command in table.CommandsTo(next, _map))
        {
            _table = null;
            string answer = await Socket.AskAsync(command, Stopping);
            if (answer.Contains("No such", StringComparison.Ordinal) || answer.Contains("nvalid", StringComparison.Ordinal))
            {
                throw new OperatorException($"HAProxy refuses '{command}': {answer}");
            }
        }

        _table = next;
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => StopProcessAsync();

    private async Task<EdgeTable> RestartAsync(CancellationToken cancellationToken)
    {
        await StopProcessAsync();
        PrivateFile.CreateFolder(folder);
        string file = Path.Combine(folder, "haproxy.cfg");
        await File.WriteAllTextAsync(_map, "", cancellationToken);
        await File.WriteAllTextAsync(file, EdgeConfiguration.Write(settings, Path.Combine(folder, "edge.sock"), _map), cancellationToken);
        await _record.EndAsync(cancellationToken);
        ChildProcess process = _process = await launcher.StartAsync("HAProxy", [settings.Program, "-db", "-f", file]);
        _record.Write(process.Pid);
        _ = WatchAsync(FailOnExitAsync(process), Stopping);
        while (!await AnswersAsync(cancellationToken))
        {
            await Task.Delay(Again, Time, cancellationToken);
        }

        LogOpen(settings.Listen.ToString());
        return _table = EdgeTable.Empty;
    }

    private async Task FailOnExitAsync(ChildProcess process)
    {
        await process.Exited;
        if (Volatile.Read(ref _process) == process)
        {
            throw new OperatorException($"HAProxy has exited: {new ProgramOutcome(false, process.LastLines).LastLine}");
        }
    }

    private async Task StopProcessAsync()
    {
        _table = null;
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await process.DisposeAsync();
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

    [LoggerMessage(LogLevel.Information, "The front door is open at {Place}.")]
    private partial void LogOpen(string place);
}
