using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// Probes the service ports of the nodes that this one watches, and its own, and reports what differs from the replicated state until it shows there.
/// </summary>
internal sealed class ServiceProber(
    IRaft raft, FleetState state, FleetProposer proposer, OwnSightings sightings, HealthOptions options, TimeProvider time,
    ILogger<ServiceProber> logger, IProbeBudget? budget = null, EngineWatchdog? watchdog = null, EngineLoad? load = null)
    : Controller(time, logger)
{
    // An engine that gets little CPU answers in bursts.
    private static readonly TimeSpan OverloadedPause = TimeSpan.FromSeconds(10);

    private readonly LateAnswers _late = new(time);
    private readonly Dictionary<string, ProbedService> _services = new(StringComparer.Ordinal);
    private readonly List<(ProbedService Service, Task<ProbeResult> Result)> _probes = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <inheritdoc/>
    public override void Dispose()
    {
        _late.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override void BeginRun() => _probes.Clear();

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(options.ProbeInterval, Time);
        Task<bool> next;
        do
        {
            Follow(state.View.Fleet);
            _probes.AddRange(_services.Values.Select(service => (service, AskAsync(service, cancellationToken))));

            // The next round begins in time even while a service hangs: so three silences take two intervals more than one, and not three times as long.
            next = timer.WaitForNextTickAsync(cancellationToken).AsTask();
            await Task.WhenAny(next, Task.WhenAll(_probes.Select(probe => probe.Result))).ConfigureAwait(false);
            await TakeInAsync().ConfigureAwait(false);
            sightings.Set(
                _services.Select(seen => KeyValuePair.Create(seen.Key, new ServiceReport(seen.Value.State, seen.Value.SinceUnixMs))),
                _services.Where(seen => seen.Value.ResponseMs is not null).Select(seen => KeyValuePair.Create(seen.Key, seen.Value.ResponseMs!.Value)));
            Report(state.View.Fleet);
            ReportOverload(state.View.Fleet);
        }
        while (await next.ConfigureAwait(false));
    }

    private async Task<ProbeResult> AskAsync(ProbedService service, CancellationToken stopping)
    {
        long begun = Time.GetTimestamp();
        TimeSpan connected = TimeSpan.Zero;
        Task<ProbeResult> probe = ServiceProbe.AskAnyAsync(
            service.Attempts, attempt => ProbeAsync(service, () => connected = Time.GetElapsedTime(begun), attempt), stopping);
        if (load is not null && state.View.Fleet.NodeByRaftId(raft.Id.Value)?.Name == service.Node)
        {
            // The watchers must learn of an overload before their own probes time out.
            await ((Task)probe).WaitAsync(options.AnswerTimeout / 2, Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!probe.IsCompleted)
            {
                await load.MeasureAsync(stopping);
            }
        }

        ProbeResult result = await probe;
        service.ResponseMs = result == ProbeResult.Success ? (uint)connected.TotalMilliseconds : null;
        return result;
    }

    // Half-open probes cannot see a hung engine. Its own node does, at a local socket, and the others then probe with full connections.
    private async Task<ProbeResult> ProbeAsync(ProbedService service, Action onConnected, CancellationToken stopping)
    {
        FleetData fleet = state.View.Fleet;
        bool isOwn = fleet.NodeByRaftId(raft.Id.Value)?.Name == service.Node;
        bool isLimited = budget?.IntervalOf(fleet, service.Node) > TimeSpan.Zero;
        if (!isLimited || (isOwn ? watchdog is null : Suspicion.IsRaised(fleet, service.Node) || Overload.IsReported(fleet, service.Node)))
        {
            return await ServiceProbe.AskAsync(
                service.Endpoint, options, Time, onConnected, connection => _late.Keep(service.Endpoint, connection), stopping);
        }

        ProbeResult port = await ServiceProbe.AskHalfOpenAsync(service.Endpoint, options, Time, onConnected, stopping);
        return port == ProbeResult.Success && isOwn ? await ServiceProbe.AskAsync(watchdog!.Socket, options, Time, stopping) : port;
    }

    private void Follow(FleetData fleet)
    {
        FleetNode[] targets = [.. Watchers.TargetsOf(fleet, fleet.NodeByRaftId(raft.Id.Value)?.Name ?? "")];
        foreach (string gone in _services.Keys.Except(targets.Select(node => node.Name)).ToArray())
        {
            _services.Remove(gone);
        }

        foreach (FleetNode node in targets)
        {
            if (!_services.TryGetValue(node.Name, out ProbedService? service))
            {
                _services[node.Name] = new ProbedService(node, fleet.DocumentOn(node.Name), options);
            }
            else if (!service.IsOf(node, fleet.DocumentOn(node.Name)))
            {
                _services[node.Name] = service.Renew(node, fleet.DocumentOn(node.Name), proposer.NowUnixMs);
            }
        }
    }

    // What ends in the same round counts once: the end of a process that hung answers all its open connections at once, and says no more by that than one does.
    private async Task TakeInAsync()
    {
        FleetData fleet = state.View.Fleet;
        List<(ProbedService Service, Task<ProbeResult> Result)> ended = [.. _probes.Where(probe => probe.Result.IsCompleted)];
        _probes.RemoveAll(ended.Contains);
        _late.Collect();
        foreach ((ProbedService service, Task<ProbeResult> result) in ended.AsEnumerable().Reverse().DistinctBy(probe => probe.Service))
        {
            bool isKnownToAnswer = fleet.Services.GetValueOrDefault(service.Node) is { Answers: true };
            service.Add(await result.ConfigureAwait(false), isKnownToAnswer, proposer.NowUnixMs, IsBusy(fleet, service));
        }
    }

    // Late answers bring no service back: a broken engine may close every connection after a timeout of its own.
    private bool IsBusy(FleetData fleet, ProbedService service)
    {
        TimeSpan pause = Overload.WasReported(fleet, service.Node, proposer.NowUnixMs) ? OverloadedPause : options.AnswerTimeout;
        return Overload.IsReported(fleet, service.Node)
            || (service.State == ServiceState.Up && _late.HasAnswered(service.Endpoint, within: pause));
    }

    private void ReportOverload(FleetData fleet)
    {
        bool isOverloaded = load is { IsOverloaded: true };
        if (fleet.NodeByRaftId(raft.Id.Value) is { } self && isOverloaded != (fleet.ChecksOf(self.Name).OverloadedSinceUnixMs > 0)
            && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportOverload))
        {
            proposer.TryForward(new Command { ReportOverload = new() { IsOverloaded = isOverloaded } });
        }
    }

    // A report may get lost on its way to the leader, or be dropped there: it is repeated at every round until this node's own state shows it.
    private void Report(FleetData fleet)
    {
        IEnumerable<ProbedService> current = _services.Values.Where(
            service => fleet.Nodes.TryGetValue(service.Node, out FleetNode? node) && service.IsOf(node, fleet.DocumentOn(node.Name)));
        if (fleet.NodeByRaftId(raft.Id.Value) is { } self && ServiceNews.Of(fleet, self.Name, raft.Status.Term, current) is { } news)
        {
            proposer.TryForward(news);
        }
    }
}
