using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Runs this server's end of each relay that the exit opens itself: a process each, so none is disturbed by another one.</summary>
/// <param name="folder">Where their configurations are written.</param>
/// <param name="engine">The program that they run.</param>
/// <param name="launcher">Starts it.</param>
/// <param name="reporter">Tells the fleet what goes wrong.</param>
/// <param name="raft">This server.</param>
/// <param name="state">What the fleet wants.</param>
/// <param name="time">Paces the starts.</param>
/// <param name="logger">Takes what an operator may want to know.</param>
internal sealed partial class ReverseRelaySupervisor(
    string folder, IVpnEngine engine, ChildLauncher launcher, RelayReporter reporter, IRaft raft, FleetState state,
    TimeProvider time, ILogger<ReverseRelaySupervisor> logger)
    : Controller(time, logger)
{
    private const int TriesUntilTaken = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Relay, (CancellationTokenSource End, Task Run)> _ends = [];
    private readonly TunnelWatch _tunnels = new(time, logger);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Relays);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        FleetNode? self = fleet.NodeByRaftId(raft.Id.Value);
        Relay[] wanted =
        [
            .. fleet.Relays.Relays.Values.Where(relay => relay.IsReverse && (relay.Entry == self?.Name || relay.Exit == self?.Name))
                .Select(Essence),
        ];
        await EndAsync([.. _ends.Keys.Where(known => _ends[known].Run.IsCompleted || !wanted.Any(relay => IsSame(relay, known)))]);
        foreach (Relay relay in wanted.Where(relay => !_ends.Keys.Any(known => IsSame(relay, known))))
        {
            var end = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
            _ends.Add(relay, (end, WatchAsync(RunRelayAsync(relay, relay.Entry == self!.Name, end.Token), end.Token)));
        }
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => EndAsync([.. _ends.Keys]);

    // What others say of a relay makes it no other one.
    private static Relay Essence(Relay relay) => relay with { State = default, Trouble = "", SinceUnixMs = 0 };

    private static bool IsSame(Relay one, Relay other) => one.Number == other.Number && one.EntryPorts.SequenceEqual(other.EntryPorts);

    private async Task EndAsync(Relay[] relays)
    {
        foreach (Relay relay in relays)
        {
            _ends.Remove(relay, out (CancellationTokenSource End, Task Run) end);
            await end.End.CancelAsync();
            await end.Run;
            end.End.Dispose();
        }
    }

    private async Task RunRelayAsync(Relay relay, bool isEntry, CancellationToken end)
    {
        string name = Path.Combine(folder, $"relay-{relay.Number}-{(isEntry ? "entry" : "exit")}");
        var record = new ChildRecord($"{name}.pid");
        int taken = 0;
        while (true)
        {
            try
            {
                PrivateFile.CreateFolder(folder);
                await record.EndAsync(end);
                if (isEntry && EntryPorts.FindTaken(relay) is { } port)
                {
                    // What ended a moment ago may have it still.
                    if (++taken >= TriesUntilTaken)
                    {
                        reporter.Taken(relay, port);
                    }

                    await Task.Delay(Pause, Time, end);
                    continue;
                }

                (IReadOnlyList<string> command, bool isXray) = await engine.FindAsync($"{name}.json", end);
                RelayKeys keys = RelayKeys.Of(relay, isXray);
                PrivateFile.Replace($"{name}.json", (isEntry ? RelayConfiguration.OfEntry(relay, keys, isXray) : RelayConfiguration.OfExit(relay, keys, isXray)).ToJsonString());
                await using ChildProcess process = await launcher.StartAsync("The relay", command);
                record.Write(process.Pid);
                LogRunning(relay.Entry, relay.Exit);
                if (isEntry)
                {
                    await _tunnels.RunAsync(relay, process, Health, end);
                }

                await process.Exited.WaitAsync(end);
                throw new OperatorException(new ProgramOutcome(false, process.LastLines).LastLine);
            }
            catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
            {
                LogEnded(relay.Entry, relay.Exit, error.Message);
                reporter.Failed(relay, error.Message);
            }
            finally
            {
                File.Delete($"{name}.json");
            }

            await Task.Delay(Pause, Time, end);
        }
    }

    [LoggerMessage(LogLevel.Information, "The relay from {Entry} to {Exit} is running.")]
    private partial void LogRunning(string entry, string exit);

    [LoggerMessage(LogLevel.Error, "The relay from {Entry} to {Exit} is not running: {Reason}")]
    private partial void LogEnded(string entry, string exit, string reason);
}
