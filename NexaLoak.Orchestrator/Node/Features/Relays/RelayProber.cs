using System.Collections.Concurrent;
using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Relays;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Tests the relay paths that <see cref="RelayWatch"/> assigns to this server. Users get only those that pass.</summary>
internal sealed class RelayProber(
    IWayCheck check, RelayReporter reporter, IRaft raft, FleetState state, TimeProvider time, ILogger<RelayProber> logger,
    IProbeBudget? budget = null)
    : Controller(time, logger)
{
    private const int FailuresUntilShut = 3;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<ulong, int> _failures = [];
    private readonly ConcurrentDictionary<ulong, Task> _tries = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).When(state, fleet => !fleet.Relays.Relays.IsEmpty);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.NodeByRaftId(raft.Id.Value) is not { } self)
        {
            return Task.CompletedTask;
        }

        foreach (Relay relay in fleet.Relays.Relays.Values.Where(relay => RelayWatch.IsAssigned(fleet, relay, self.Name)))
        {
            if (!_tries.TryGetValue(relay.Number, out Task? last) || last.IsCompleted)
            {
                _tries[relay.Number] = WatchAsync(TryAsync(relay, cancellationToken), cancellationToken);
            }
        }

        foreach (ulong gone in _tries.Keys.Where(number => !fleet.Relays.Relays.ContainsKey(number)))
        {
            _tries.TryRemove(gone, out _);
            _failures.TryRemove(gone, out _);
        }

        return Task.CompletedTask;
    }

    private async Task TryAsync(Relay relay, CancellationToken stopping)
    {
        long begun = Time.GetTimestamp();
        bool isOpen = await check.GetsThroughAsync(new IPEndPoint(IPAddress.Parse(relay.EntryAddress), relay.Ports[0].Public), stopping).ConfigureAwait(false);
        FleetData fleet = state.View.Fleet;
        if (!isOpen && (Overload.IsReported(fleet, relay.Entry) || Overload.IsReported(fleet, relay.Exit)))
        {
            // The answer may only be late, and closing the relay would move its load to the next one.
            _failures[relay.Number] = 0;
            await Task.Delay(Rest, Time, stopping);
            return;
        }

        int failures = isOpen ? 0 : _failures.GetValueOrDefault(relay.Number) + 1;
        _failures[relay.Number] = failures;
        if (failures is 0 or >= FailuresUntilShut)
        {
            reporter.Tried(relay, isOpen);
        }

        // One that is open is tried less often: what it is tried with costs its ends something too.
        await Task.Delay(isOpen ? Rest : Interval, Time, stopping).ConfigureAwait(false);
        while (isOpen && Time.GetElapsedTime(begun) < BudgetOf(relay.Number))
        {
            await Task.Delay(Interval, Time, stopping);
        }
    }

    // A try ends at the exit's engine, which connects to its REALITY target for it.
    private TimeSpan BudgetOf(ulong number) =>
        state.View.Fleet is var fleet
        && budget is not null
        && fleet.Relays.Relays.GetValueOrDefault(number) is { State: Protos.RelayState.Open } relay
        && !Suspicion.IsRaised(fleet, relay.Entry)
        && !Suspicion.IsRaised(fleet, relay.Exit)
            ? budget.IntervalOf(fleet, relay.Exit)
            : TimeSpan.Zero;
}
