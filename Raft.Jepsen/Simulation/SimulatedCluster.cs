using Raft.Core.Membership;
using Raft.Jepsen.Simulation.Clients;
using Raft.Jepsen.Simulation.Drivers;
using Raft.Jepsen.Simulation.Faults;

namespace Raft.Jepsen.Simulation;

/// <summary>
/// One run of a whole cluster in one thread and virtual time. The seed decides everything, so the same seed gives the same run on any
/// machine.
/// </summary>
internal sealed class SimulatedCluster
{
    private readonly World _world;
    private readonly NodeDriver _driver;
    private readonly FaultSchedule _faults;
    private readonly FaultEffects _effects;
    private readonly OperationSchedule _operations;
    private readonly StoreClients? _store;
    private readonly Healing _healing;
    private readonly NodeReplacement _replacement;
    private readonly LivenessChecks _liveness;
    private readonly ulong _seed;
    private readonly long _faultsEnd;
    private readonly long _until = long.MaxValue;
    private ulong _traceHash;
    private long _steps;

    /// <summary>Makes the cluster that a seed describes.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="options">Length and mutant.</param>
    /// <param name="occurrences">Counters of the situations met, by <see cref="Occurrence"/>; shared by many runs.</param>
    /// <param name="trace">Where the last events are kept, when someone wants to read them.</param>
    /// <param name="recording">Where faults and requests are written down, when someone wants to have them again.</param>
    public SimulatedCluster(
        ulong seed, SimulationOptions options, long[] occurrences, Func<int, EventTrace>? trace = null, Recording? recording = null)
        : this(seed, new World(seed, PlanOf(seed), options, occurrences, trace), options, script: null, recording)
    {
    }

    /// <summary>Makes the cluster of a scenario: faults and requests are those listed, all else is drawn from its seed.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="occurrences">Counters of the situations met, by <see cref="Occurrence"/>.</param>
    /// <param name="trace">Where the last events are kept, when someone wants to read them.</param>
    public SimulatedCluster(Scenario scenario, long[] occurrences, Func<int, EventTrace>? trace = null)
        : this(
            scenario.Seed, new World(scenario.Seed, scenario.Plan, scenario.Options, occurrences, trace), scenario.Options, new Script(scenario),
            recording: null)
    {
        _until = scenario.Until;
        foreach (Link link in scenario.QuietLinks)
        {
            _world.Network.Quieten(link);
        }
    }

    private SimulatedCluster(ulong seed, World world, SimulationOptions options, Script? script, Recording? recording)
    {
        (_seed, _world, _faultsEnd) = (seed, world, options.Duration);
        var disks = new Disks(world);
        var reads = new ReadServer(world);
        var users = new SessionClients(world);
        _store = options.Workload is { } workload ? new StoreClients(world, workload, options, reads, AfterInput) : null;
        _effects = new FaultEffects(world, disks, recording, node => _store?.Break(node), AfterInput);
        _faults = new FaultSchedule(world, _effects, script);
        var commands = new CommandServer(world, users, hasStore: _store is not null);
        _driver = new NodeDriver(world, disks, commands, reads, _faults, NewStateMachine, options.ProtocolTrace);

        var clients = new PlainClients(world, reads, users, recording, AfterInput);
        _operations = new OperationSchedule(world, clients, hasStore: _store is not null, script);
        var agreement = new Agreement(world);
        _replacement = new NodeReplacement(world, agreement, AfterInput);
        _healing = new Healing(world, disks, _faults, _store, _driver.Start);
        _liveness = new LivenessChecks(world, agreement, clients, _store);
    }

    /// <summary>Sets up and runs a seed. Whatever goes wrong is a failure of this seed, so that it can be run again.</summary>
    public static SimulationResult RunSeed(
        ulong seed, SimulationOptions options, long[] occurrences, Func<int, EventTrace>? trace = null, Recording? recording = null)
    {
        try
        {
            return new SimulatedCluster(seed, options, occurrences, trace, recording).Run();
        }
        catch (Exception exception)
        {
            return new SimulationResult(seed, 0, 0, 0, PropertyViolationException.Of(exception));
        }
    }

    /// <summary>What a seed draws before its run.</summary>
    public static FaultPlan PlanOf(ulong seed)
        => FaultPlan.Draw(new RandomStreams(seed), everything: seed % 2 == 1, defers: seed % 5 == 4);

    /// <summary>Runs to the end, or to the first property that breaks. Once only.</summary>
    public SimulationResult Run()
    {
        PropertyViolationException? failure = null;
        SynchronizationContext? context = SynchronizationContext.Current;
        try
        {
            // With one, what waits would not go on within the event that ends the wait.
            SynchronizationContext.SetSynchronizationContext(null);
            Begin();
            while (!HasEnded && _world.Scheduler.Now <= _until && _world.Scheduler.TryNext(out SimulationEvent next))
            {
                _steps++;
                Happen(next);
            }
        }
        catch (Exception exception)
        {
            // Whatever it is, it is the failure of this seed.
            failure = PropertyViolationException.Of(exception);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }

        var result = new SimulationResult(_seed, _steps, _world.Scheduler.Now, _traceHash, failure);
        return _store is null ? result : Judge(_store, result);
    }

    private static SimulationResult Judge(StoreClients store, SimulationResult result)
    {
        try
        {
            return store.Judge(result);
        }
        catch (Exception exception)
        {
            return result with { Failure = PropertyViolationException.Of(exception) };
        }
    }

    private bool HasEnded => _liveness.HaveEnded || _store is { HaveRead: true };

    private void Begin()
    {
        foreach (SimulatedNode node in _world.Nodes)
        {
            _driver.Start(node);
            long first = _world.Streams.Open(RandomPurpose.Ticks, node.Position).Between(0, _world.Plan.TickLength);
            _world.Scheduler.In(first, new SimulationEvent(EventKind.Tick, node.Position, 0, 0));
        }

        _faults.Begin();
        _store?.Begin();
        _operations.Begin();
        _world.Scheduler.At(_faultsEnd, new SimulationEvent(EventKind.Heal, 0, 0, 0));
    }

    private void Happen(in SimulationEvent what)
    {
        SimulatedNode node = _world.Nodes[what.Node];
        long now = _world.Scheduler.Now;
        if (node.PausedUntil > now && what.Kind is <= EventKind.Drain or EventKind.Gone or EventKind.DeferralEnd)
        {
            _world.Scheduler.At(Math.Min(node.PausedUntil, now + _world.Plan.ElectionTimeout), what);
            return;
        }

        _world.TellTime(node);
        Dispatch(node, what);
        ulong state = node.Core is { } core ? Hash.Chain(core.Term, core.CommitIndex) + (ulong)core.Role : 0;
        _traceHash = Hash.Chain(_traceHash, (ulong)now ^ ((ulong)what.Kind << 56) ^ ((ulong)what.Node << 48) ^ state);
    }

    private void Dispatch(SimulatedNode node, in SimulationEvent what)
    {
        switch (what.Kind)
        {
            case EventKind.Tick:
                _driver.Tick(node);
                break;
            case EventKind.Deliver:
                _driver.Deliver(node, _world.Network.Take(what.Argument));
                break;
            case EventKind.Persisted when node.Incarnation == what.Incarnation:
                _driver.Persisted(node, (ulong)what.Argument);
                break;
            case EventKind.SnapshotSaved when node.Incarnation == what.Incarnation:
                _driver.SnapshotSaved(node);
                break;
            case EventKind.ChunkWritten when node.Incarnation == what.Incarnation:
                _driver.ChunkWritten(node);
                break;
            case EventKind.Drain when node.Incarnation == what.Incarnation:
                node.DrainScheduled = false;
                _driver.Drain(node);
                break;
            case EventKind.DeferralEnd when node.Incarnation == what.Incarnation:
                node.IsDeferring = false;
                _driver.AfterInput(node);
                break;
            case EventKind.Propose:
                _operations.Happen(OperationKind.Propose, what.Argument);
                break;
            case EventKind.Read:
                _operations.Happen(OperationKind.Read, what.Argument);
                break;
            case EventKind.Change:
                _operations.Happen(OperationKind.Change, what.Argument);
                break;
            case EventKind.StaleRead:
                _operations.Happen(OperationKind.StaleRead, what.Argument);
                break;
            case EventKind.Fault:
                _faults.Happen(what.Argument);
                break;
            case EventKind.Action when node.Incarnation == what.Incarnation:
                _faults.Act(node, what.Argument);
                break;
            case EventKind.Restart when node.Incarnation == what.Incarnation:
                _driver.Start(node);
                break;
            case EventKind.Reconnect:
                _effects.Reconnect((int)what.Argument);
                break;
            case EventKind.Heal:
                _healing.Begin();
                _liveness.Begin(_healing.LinkStaysCut);
                break;
            case EventKind.LivenessCheck:
                _liveness.Look();
                break;
            case EventKind.ReplaceNode:
                _replacement.Replace(node);
                break;
            case EventKind.Gone:
                _driver.HearOfEnd(node, new NodeId((ulong)what.Argument));
                break;
            case EventKind.Timer:
                _store!.Fire(what.Argument);
                break;
            default:
                break;
        }
    }

    private HashStateMachine NewStateMachine(SimulatedNode node)
        => _store?.NewStateMachine(node) ?? new HashStateMachine(ClusterConfiguration.Empty, _world.Plan.Sessions);

    private void AfterInput(SimulatedNode node) => _driver.AfterInput(node);
}
