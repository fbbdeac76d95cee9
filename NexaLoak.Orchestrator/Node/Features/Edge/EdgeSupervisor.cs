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
    private readonly string _socket = Path.Combine(folder, "edge.sock");
    private readonly ILogger _logger = logger;

    // The table that HAProxy had when it was adopted; null for a new process.
    private EdgeTable? _adopted;

    /// <summary>HAProxy's process.</summary>
    public IProcessSlot Slot { get; init; } = new ProcessSlot(Title, launcher, dataPlane, DataPlaneClient.EdgeProxy);

    /// <summary>Why this node must not run it; <c>null</c> if it may. The controller is then degraded, which the status shows.</summary>
    public string? Refusal { get; init; }

    Func<CancellationToken, Task> ISupervisedProgram.Probe => token => AskAsync("show info", token);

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

    /// <summary>Gives the running HAProxy a command, and returns its answer.</summary>
    /// <exception cref="SocketException">It does not run, or not yet.</exception>
    public Task<string> AskAsync(string command, CancellationToken cancellationToken) => Slot.AskAsync(_socket, command, cancellationToken);

    async Task<ProgramState> ISupervisedProgram.InspectAsync(CancellationToken cancellationToken)
    {
        _adopted = await Slot.RunsWithAsync(Identify()) ? await ReadTableAsync(cancellationToken) : null;
        return _adopted is null ? ProgramState.NeedsStart : ProgramState.Current;
    }

    async Task ISupervisedProgram.LaunchAsync(CancellationToken cancellationToken)
    {
        _adopted = null;
        await Slot.StopAsync();
        PrivateFile.CreateFolder(folder);
        string file = Path.Combine(folder, "haproxy.cfg");
        await File.WriteAllTextAsync(_map, "", cancellationToken);
        await File.WriteAllTextAsync(file, Configuration(), cancellationToken);
        await _record.EndAsync(cancellationToken);
        var files = new ProgramFiles(file) { Readable = [settings.Program, _map], OwnSockets = [_socket] };
        await Slot.StartAsync([settings.Program, "-db", "-f", file], files, Identify());
    }

    CpuTime ISupervisedProgram.ReadCpuTime() => Slot.ReadCpuTime();

    Task ISupervisedProgram.KillAsync(CancellationToken cancellationToken) => Slot.StopAsync();

    Task<string> ISupervisedProgram.WaitForExitAsync(CancellationToken cancellationToken) => Slot.WaitForExitAsync(cancellationToken);

    async Task ISupervisedProgram.OnRunningAsync(CancellationToken cancellationToken)
    {
        _record.Write(Slot.Pid);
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
    protected override Task ShutDownAsync() => Slot.ReleaseAsync();

    private string Configuration() => EdgeConfiguration.Write(settings, _socket, _map);

    private string Identify() => $"{settings.Program}\n{Configuration()}";

    private async Task<EdgeTable> UpdateAsync(EdgeTable table, CancellationToken cancellationToken)
    {
        EdgeTable next = table.Follow(state.View.Fleet);
        foreach (string command in table.CommandsTo(next, _map))
        {
            string answer = await AskAsync(command, cancellationToken);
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
            // The previous node may have only just started it.
            await new ProgramProbe(((ISupervisedProgram)this).Probe!, Time).AnswersAsync(either.Token);
            return EdgeTableReader.Parse(
                await AskAsync("show servers state", either.Token),
                settings.IsEntry ? "" : await AskAsync($"show map {_map}", either.Token));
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
