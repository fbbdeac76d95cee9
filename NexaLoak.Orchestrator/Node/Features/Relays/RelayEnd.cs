using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>The engine process at this server's end of one reverse relay.</summary>
internal sealed partial class RelayEnd(
    Relay relay,
    bool isEntry,
    string folder,
    IVpnEngine engine,
    Func<string, IProcessSlot> createSlot,
    RelayReporter reporter,
    TimeProvider time,
    ILogger logger
) : ISupervisedProgram
{
    // A process that has just ended may still hold the port.
    private const int TriesUntilTaken = 3;

    private static readonly TimeSpan PortRetryDelay = TimeSpan.FromSeconds(1);

    private readonly IProcessSlot _slot = createSlot(NameOf(relay, isEntry));
    private readonly string _probeSocket = $"nexaloak-relay-{Guid.NewGuid():N}";

    /// <summary>Degraded while the process keeps crashing, or its tunnels cannot be watched.</summary>
    public ControllerHealth Health { get; } = new(time);

    public string Title => $"The relay from {relay.Entry} to {relay.Exit}";

    /// <summary>A working engine closes a connection without a request.</summary>
    public Func<CancellationToken, Task> Probe => token => _slot.AskAsync($"\0{_probeSocket}", "", token);

    private string ConfigFile => Path.Combine(folder, $"{NameOf(relay, isEntry)}.json");

    /// <summary>Keeps the process running until the token is cancelled, and then kills it.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var supervisor = new ProcessSupervisor(Title, this, Health, time, logger) { ProgramReportsFailedStarts = true };
        try
        {
            while (true)
            {
                await supervisor.SuperviseAsync(cancellationToken);
            }
        }
        finally
        {
            await KillAsync(CancellationToken.None);
        }
    }

    /// <summary>The supervisor asks only at first and after a failure.</summary>
    public Task<ProgramState> InspectAsync(CancellationToken cancellationToken) => Task.FromResult(ProgramState.NeedsStart);

    /// <inheritdoc/>
    public async Task LaunchAsync(CancellationToken cancellationToken)
    {
        PrivateFile.CreateFolder(folder);
        var record = new ChildRecord(Path.ChangeExtension(ConfigFile, "pid"));
        await _slot.StopAsync();
        await record.EndAsync(cancellationToken);
        for (int tries = 1; isEntry && EntryPorts.FindTaken(relay) is { } port; tries++)
        {
            if (tries >= TriesUntilTaken)
            {
                reporter.Taken(relay, port);
            }

            await Task.Delay(PortRetryDelay, time, cancellationToken);
        }

        (IReadOnlyList<string> command, bool isXray) = await engine.FindAsync(ConfigFile, cancellationToken);
        RelayKeys keys = RelayKeys.Of(relay, isXray);
        JsonObject root = isEntry ? RelayConfiguration.OfEntry(relay, keys, isXray) : RelayConfiguration.OfExit(relay, keys, isXray);
        root.Items("inbounds").Add((JsonNode)CheckAccess.LivenessInbound(_probeSocket));
        string config = root.ToJsonString();
        PrivateFile.Replace(ConfigFile, config);
        await _slot.StartAsync(command, EngineNeeds.Of(command, ConfigFile), config);
        record.Write(_slot.Pid);
    }

    /// <inheritdoc/>
    public async Task KillAsync(CancellationToken cancellationToken)
    {
        await _slot.StopAsync();
        File.Delete(ConfigFile);
    }

    /// <inheritdoc/>
    public Task<string> WaitForExitAsync(CancellationToken cancellationToken) => _slot.WaitForExitAsync(cancellationToken);

    /// <inheritdoc/>
    public Task OnRunningAsync(CancellationToken cancellationToken)
    {
        LogRunning(relay.Entry, relay.Exit);
        return isEntry ? new TunnelWatch(time, logger).RunAsync(relay, _slot, Health, cancellationToken) : Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void OnStopped(string reason) => reporter.Failed(relay, reason);

    private static string NameOf(Relay relay, bool isEntry) =>
        $"{DataPlaneClient.RelayPrefix}{relay.Number}-{(isEntry ? "entry" : "exit")}";

    [LoggerMessage(LogLevel.Information, "The relay from {Entry} to {Exit} is running.")]
    private partial void LogRunning(string entry, string exit);
}
