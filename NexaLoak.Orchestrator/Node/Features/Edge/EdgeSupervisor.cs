using System.Net.Sockets;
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
) : Controller(time, logger), ISupervisedProgram
{
    private const string Title = "HAProxy";

    private static readonly TimeSpan AdoptionTimeout = TimeSpan.FromSeconds(20);

    private readonly string _map = Path.Combine(folder, "countries.map");
    private readonly ChildRecord _record = new(Path.Combine(folder, "haproxy.pid"));
    private readonly ProcessSlot _slot = new(Title, launcher, dataPlane, DataPlaneClient.EdgeProxy);
    private readonly ILogger _logger = logger;

    // The table that HAProxy had when it was adopted; null for a new process.
    private EdgeTable? _adopted;

    /// <summary>The running HAProxy.</summary>
    public EdgeSocket Socket { get; } = new(Path.Combine(folder, "edge.sock"));

    /// <summary>Why this node must not run it; <c>null</c> if it may. The controller is then degraded, which the status shows.</summary>
    public string? Refusal { get; init; }

    Func<CancellationToken, Task> ISupervisedProgram.Probe => token => Socket.AskAsync("show info", token);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    private ProcessSupervisor Supervisor =>
        LazyInitializer.EnsureInitialized(ref field, () => new ProcessSupervisor(Title, this, Health, Time, _logger));

    /// <inheritdoc/>
    public override void Dispose()
    {
        Supervisor.Dispose();
        base.Dispose();
    }

    async Task<ProgramState> ISupervisedProgram.InspectAsync(CancellationToken cancellationToken)
    {
        _adopted = await _slot.RunsWithAsync(Identify()) ? await ReadTableAsync(cancellationToken) : null;
        return _adopted is null ? ProgramState.NeedsStart : ProgramState.Current;
    }

    async Task ISupervisedProgram.LaunchAsync(CancellationToken cancellationToken)
    {
        _adopted = null;
        await _slot.StopAsync();
        PrivateFile.CreateFolder(folder);
        string file = Path.Combine(folder, "haproxy.cfg");
        await File.WriteAllTextAsync(_map, "", cancellationToken);
        await File.WriteAllTextAsync(file, Configuration(), cancellationToken);
        await _record.EndAsync(cancellationToken);
        await _slot.StartAsync([settings.Program, "-db", "-f", file], Identify());
    }

    Task ISupervisedProgram.KillAsync(CancellationToken cancellationToken) => _slot.StopAsync();

    Task<string> ISupervisedProgram.WaitForExitAsync(CancellationToken cancellationToken) => _slot.WaitForExitAsync(cancellationToken);

    async Task ISupervisedProgram.OnRunningAsync(CancellationToken cancellationToken)
    {
        _record.Write(_slot.Pid);
        LogOpen(settings.Listen.ToString());
        if (_adopted is not null && raft is not null)
        {
            // Until then the state is older than HAProxy's table, and may have no servers at all.
            await raft.WhenReadyAsync(cancellationToken);
        }

        using Trigger.Schedule changes = Trigger.OnChange(state, fleet => fleet).Start(Time, isRetry: false);
        EdgeTable table = _adopted ?? EdgeTable.Empty;
        while (true)
        {
            await changes.WaitAsync(cancellationToken);
            table = await UpdateAsync(table, cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken) =>
        Refusal is null ? Supervisor.SuperviseAsync(cancellationToken) : throw new OperatorException(Refusal);

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => _slot.ReleaseAsync();

    private string Configuration() => EdgeConfiguration.Write(settings, Path.Combine(folder, "edge.sock"), _map);

    private string Identify() => $"{settings.Program}\n{Configuration()}";

    private async Task<EdgeTable> UpdateAsync(EdgeTable table, CancellationToken cancellationToken)
    {
        EdgeTable next = table.Follow(state.View.Fleet);
        foreach (string command in table.CommandsTo(next, _map))
        {
            string answer = await Socket.AskAsync(command, cancellationToken);
            if (answer.Contains("No such", StringComparison.Ordinal) || answer.Contains("nvalid", StringComparison.Ordinal))
            {
                throw new OperatorException($"HAProxy rejected '{command}': {answer}");
            }
        }

        return next;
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

    [LoggerMessage(LogLevel.Information, "The edge proxy is listening on {Place}.")]
    private partial void LogOpen(string place);

    [LoggerMessage(LogLevel.Warning, "The running HAProxy does not answer; restarting it: {Reason}")]
    private partial void LogNotAdopted(string reason);
}
