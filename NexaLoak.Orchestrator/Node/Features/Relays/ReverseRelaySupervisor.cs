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
/// <param name="dataPlane">Runs the program instead, if there is one.</param>
internal sealed class ReverseRelaySupervisor(
    string folder, IVpnEngine engine, ChildLauncher launcher, RelayReporter reporter, IRaft raft, FleetState state,
    TimeProvider time, ILogger<ReverseRelaySupervisor> logger, DataPlaneClient? dataPlane = null)
    : Controller(time, logger)
{
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Relay, (RelayEnd Process, CancellationTokenSource End, Task Run)> _ends = [];
    private readonly ILogger _logger = logger;
    private bool _hasStoppedLeftovers;

    /// <summary>Gives the process for an end, by its name.</summary>
    public Func<string, IProcessSlot> CreateSlot { private get; init; } =
        name => new ProcessSlot("The relay", launcher, dataPlane, name);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Relays, HealthInterval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // Until then, the state may lack relays that an earlier node has left running.
        bool isCurrent = raft.Status.IsReady;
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
            var process = new RelayEnd(relay, relay.Entry == self!.Name, folder, engine, CreateSlot, reporter, Time, _logger);
            _ends.Add(relay, (process, end, WatchAsync(process.RunAsync(end.Token, Stopping), end.Token)));
        }

        if (isCurrent && self is not null && !_hasStoppedLeftovers && dataPlane is not null)
        {
            await dataPlane.StopRelaysAsync(except: [.. _ends.Values.Select(one => one.Process.Name)]);
            _hasStoppedLeftovers = true;
        }

        RelayEnd? failing = _ends.Values.Select(one => one.Process).FirstOrDefault(process => process.Health.DegradedSince is not null);
        Health.Report(failing is null ? null : new OperatorException($"{failing.Title} has repeated errors; see the earlier log lines."));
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
            _ends.Remove(relay, out (RelayEnd Process, CancellationTokenSource End, Task Run) end);
            await end.End.CancelAsync();
            await end.Run;
            end.End.Dispose();
        }
    }
}
