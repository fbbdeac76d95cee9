using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>The engine process at this server's end of one reverse relay. In the data plane it outlives the node.</summary>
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

    // The next node finds it again, and a stranger cannot guess it.
    private readonly string _probeSocket = $"nexaloak-relay-{Derive(relay, $"probe {folder} {NameOf(relay, isEntry)}")}";

    /// <summary>Degraded while the process keeps crashing, or its tunnels cannot be watched.</summary>
    public ControllerHealth Health { get; } = new(time);

    /// <summary>Its name in the data plane.</summary>
    public string Name => NameOf(relay, isEntry);

    public string Title => $"The relay from {relay.Entry} to {relay.Exit}";

    /// <summary>A working engine closes a connection without a request.</summary>
    public Func<CancellationToken, Task> Probe => token => _slot.AskAsync($"\0{_probeSocket}", "", token);

    private string ConfigFile => Path.Combine(folder, $"{Name}.json");

    /// <summary>Keeps the process running.</summary>
    /// <param name="cancellationToken">Ends that, and kills the process.</param>
    /// <param name="nodeStopping">If this is cancelled too, a process in the data plane is left to the next node.</param>
    public async Task RunAsync(CancellationToken cancellationToken, CancellationToken nodeStopping)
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
            await (nodeStopping.IsCancellationRequested ? _slot.ReleaseAsync() : _slot.StopAsync());
            DeleteConfig();
        }
    }

    /// <inheritdoc/>
    public CpuTime ReadCpuTime() => _slot.ReadCpuTime();

    /// <inheritdoc/>
    public async Task<ProgramState> InspectAsync(CancellationToken cancellationToken)
    {
        (IReadOnlyList<string> command, string config) = await DescribeAsync(cancellationToken);
        return await _slot.RunsWithAsync(Identify(command, config)) ? ProgramState.Current : ProgramState.NeedsStart;
    }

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

        (IReadOnlyList<string> command, string config) = await DescribeAsync(cancellationToken);
        PrivateFile.Replace(ConfigFile, config);
        await _slot.StartAsync(command, EngineNeeds.Of(command, ConfigFile), Identify(command, config));
        record.Write(_slot.Pid);
    }

    /// <inheritdoc/>
    public Task KillAsync(CancellationToken cancellationToken) => _slot.StopAsync();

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

    private static string Identify(IReadOnlyList<string> command, string config) => string.Join('\n', command.Append(config));

    private static string Derive(Relay relay, string use) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(relay.Secret.Span, Encoding.UTF8.GetBytes(use)))[..32];

    private async Task<(IReadOnlyList<string> Command, string Config)> DescribeAsync(CancellationToken cancellationToken)
    {
        (IReadOnlyList<string> command, bool isXray) = await engine.FindAsync(ConfigFile, cancellationToken);
        RelayKeys keys = RelayKeys.Of(relay, isXray);
        JsonObject root = isEntry ? RelayConfiguration.OfEntry(relay, keys, isXray) : RelayConfiguration.OfExit(relay, keys, isXray);
        root.AddInbound(CheckAccess.LivenessInbound(_probeSocket));
        return (command, root.ToJsonString());
    }

    private void DeleteConfig()
    {
        if (File.Exists(ConfigFile))
        {
            File.Delete(ConfigFile);
        }
    }

    [LoggerMessage(LogLevel.Information, "The relay from {Entry} to {Exit} is running.")]
    private partial void LogRunning(string entry, string exit);
}
