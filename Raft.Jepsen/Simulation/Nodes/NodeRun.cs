using Raft.Jepsen.Simulation.Nodes.Losses;
using Raft.Jepsen.Simulation.Nodes.Updates;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// One seed of real nodes: faults and operator actions under load, then recovery, then drills and calls whose outcomes are known.
/// </summary>
internal sealed class NodeRun
{
    private const long LookInterval = 250 * NodeWorld.Millisecond;
    private const long RecoveryLimit = 60 * NodeWorld.Second;

    private readonly ulong _seed;
    private readonly NodeWorld _world;
    private readonly NodeWorld _updateWorld;
    private readonly NodeWorld _lossWorld;
    private readonly NodeCluster _cluster;
    private readonly NodeCalls _calls;
    private readonly NodeClients _clients;
    private readonly NodeFaults _faults;
    private readonly AimedFaults _aimedFaults;
    private readonly NodeOperator _operator;
    private readonly AimedActions _aimedActions;
    private readonly MessageChecks _messages;
    private readonly StatusChecks _status;
    private bool _isLoaded = true;

    public NodeRun(ulong seed, NodeMutant mutant, Action<string>? log = null)
    {
        _seed = seed;
        _world = new NodeWorld(seed, log);
        _updateWorld = new NodeWorld(~seed, log);
        _lossWorld = new NodeWorld(Hash.Mix(seed), log);
        _cluster = new NodeCluster(_world, mutant);
        _calls = new NodeCalls(_world);
        _clients = new NodeClients(_world, _cluster, _calls);
        _faults = new NodeFaults(_world, _cluster.Hosts, _cluster.Network) { BreaksClocks = _cluster.Plan.MinVoters >= 3 };
        _aimedFaults = new AimedFaults(_world, _cluster, _faults);
        _operator = new NodeOperator(_world, _cluster, _faults, _calls);
        _aimedActions = new AimedActions(_world, _cluster, _faults, _operator.Backups);
        _messages = new MessageChecks(_world, _cluster);
        _ = new PromiseChecks(_world, _cluster);
        _status = new StatusChecks(_world, _cluster, _operator.Groups);
    }

    public IReadOnlyList<long> Occurrences =>
        [.. _world.Occurrences.Select((count, i) => count + _updateWorld.Occurrences[i] + _lossWorld.Occurrences[i])];

    /// <param name="duration">Microseconds of faults.</param>
    public SimulationResult Run(long duration)
    {
        // Continuations run within the event that ends their wait only where there is no synchronization context.
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        PropertyViolationException? failure = null;
        try
        {
            Start();
            RunFaults(duration);
            Recover();
            RunDrills();
            RunCalm();
            RunRestarts(duration / 4);
            UpdateRun.Draw(_updateWorld, _cluster.Mutant);
            _world.Record(_updateWorld.TraceHash);
            LossRun.Draw(_lossWorld);
            _world.Record(_lossWorld.TraceHash);
        }
        catch (Exception error)
        {
            failure = PropertyViolationException.Of(error);
        }

        var result = new SimulationResult(_seed, _world.Steps, _world.Now, _world.TraceHash, failure);
        _world.Log($"the run ends:{_cluster}");
        EndAll();
        SynchronizationContext.SetSynchronizationContext(context);
        return result;
    }

    private void Start()
    {
        _world.Log(_cluster.Plan.ToString());
        _cluster.Network.IsNoisy = _world.OneIn(2);
        foreach (NodeHost host in _cluster.Hosts)
        {
            bool isLate = _world.OneIn(10);
            _world.In(isLate ? _world.Random.Between(0, 3 * NodeWorld.Second) : _world.Random.Wait(50 * NodeWorld.Millisecond), Boot);

            void Boot()
            {
                host.Start();
                if (!host.IsWitness)
                {
                    _operator.Groups.Create(host);
                }
            }
        }

        Call();
        Look();
    }

    private void RunFaults(long until)
    {
        long gap = _world.Pick([1, 2, 4]) * NodeWorld.Second;
        while (_world.Now < until)
        {
            _world.Run(_world.Random.Between(LookInterval, 2 * gap));
            Action next = _world.OneIn(3) ? _operator.Act : _faults.Inject;
            (_world.OneIn(8) ? _world.Pick<Action>([_aimedFaults.HangMachine, _aimedFaults.CutLink]) : next)();
        }
    }

    private void Recover()
    {
        _world.Log("no further faults");
        (_cluster.Network.IsNoisy, _aimedFaults.IsArmed, _aimedActions.IsArmed) = (false, false, false);
        _operator.Disasters.Repair();
        _world.Run(Math.Max(0, Math.Max(_faults.OverAt, _aimedFaults.OverAt) - _world.Now) + NodeWorld.Second);
        _isLoaded = false;
        Await(() => _cluster.Leader is not null, "no leader is elected", limit: 10 * NodePlan.MaxElectionTimeout);
        AwaitHealthy();

        // Timeouts that began during the faults run out.
        _world.Run(4 * NodeWorld.Second);
        AwaitHealthy();
    }

    private void RunDrills()
    {
        new ElectionDrill(_world, _cluster, _faults, _messages).Run();
        AwaitHealthy();
        new TransferDrill(_world, _cluster, _faults).RunDisturbed();
        AwaitHealthy();
        if (_world.OneIn(3))
        {
            new MembershipDrill(_world, _cluster, _faults, _operator).Run();
            AwaitHealthy();
        }

        (_operator.Membership.IsCalm, _operator.Groups.IsCalm) = (true, true);
        if (_world.OneIn(2))
        {
            _operator.Membership.Change();
            AwaitHealthy();
        }

        _operator.Groups.Act();
        AwaitHealthy();
        if (_cluster.Plan.HasGroups)
        {
            _operator.Groups.CreateAll();
            AwaitHealthy();
        }

        if (_cluster.Plan.HasChecksums && _world.OneIn(2))
        {
            new DivergenceDrill(_world, _cluster, _operator, _world.Pick(_cluster.Leader!.Process!.Replicas).Ledger.Group).Run();
            AwaitHealthy();
        }

        if (_cluster.Plan is { HasGroups: true, GroupBudget: NodePlan.SmallBudget, BalancesLeaders: false })
        {
            new BudgetDrill(_world, _cluster, _clients).Run();
            AwaitHealthy();
        }
    }

    private void RunCalm()
    {
        _world.Log("calm");
        (_clients.IsCalm, _messages.IsCalm, _isLoaded) = (true, true, true);
        int before = _cluster.Ledgers.Sum(static ledger => ledger.Length);
        for (int i = 0; i < 3; i++)
        {
            // Disks of different speeds reorder the steps of a transfer.
            foreach (NodeHost host in _cluster.Hosts)
            {
                host.Disk.ExtraLatency = _world.Pick([0, 20 * NodeWorld.Millisecond]);
            }

            _clients.Burst(_world.Pick(_cluster.Hosts), 10);
            _world.Run(_world.Random.Wait(2 * NodeWorld.Millisecond));
            new TransferDrill(_world, _cluster, _faults).RunCalm();
            _world.Run(NodeWorld.Second);
        }

        if (_world.OneIn(16))
        {
            _world.Count(NodeOccurrence.Burst);
            _cluster.Network.IsBurstExpected = true;
            _clients.Burst(_world.Pick(_cluster.Hosts), 2 * NodeNetwork.LinkCapacity);
        }

        _isLoaded = false;
        Await(
            () => _calls.IsIdle && _cluster.Ledgers.Sum(static ledger => ledger.Length) > before && _status.HaveConverged(),
            "new commands do not reach every node"
        );
        _calls.Check();
    }

    private void RunRestarts(long duration)
    {
        (_clients.IsCalm, _messages.IsCalm, _operator.Membership.IsCalm, _operator.Groups.IsCalm) = (false, false, false, false);
        AwaitHealthy();
        if (_world.OneIn(4))
        {
            RunUpdate(duration);
        }
        else if (_world.OneIn(2))
        {
            new RestartDrill(_world, _cluster, _operator).Run();
            AwaitHealthy();
        }

        Await(_status.HaveConverged, "the replicas do not converge after the restarts");
        _calls.Check();
    }

    /// <summary>An update, a rollback and a second update under faults, and then the operator's actions on the new version.</summary>
    private void RunUpdate(long duration)
    {
        NodeHost[] hosts = [.. _cluster.Hosts];
        Deploy(2, hosts);
        Deploy(1, hosts);
        foreach (NodeHost[] part in new[] { hosts[1..], hosts[..1] })
        {
            Deploy(2, part);
            Recover();
            _isLoaded = true;
            new ActivationDrill(_world, _cluster).Run();
        }

        RunFaults(_world.Now + duration);
        Recover();
    }

    private void Deploy(int version, NodeHost[] hosts)
    {
        _isLoaded = true;
        foreach (NodeHost host in hosts)
        {
            _world.Log($"node {host.Id} gets version {version}");
            host.Crash();
            host.Version = version;
            host.Start();
            if (_world.OneIn(3))
            {
                _faults.Inject();
            }

            _world.Run(_world.Random.Between(LookInterval, 3 * NodeWorld.Second));
        }
    }

    /// <summary>Healthy for half a second, so that the leader has heard it from every member too.</summary>
    private void AwaitHealthy()
    {
        int looks = 0;
        Await(StaysHealthy, "the cluster does not recover");

        bool StaysHealthy()
        {
            _operator.Groups.RemoveStuck();
            looks = _calls.IsIdle && !_operator.Membership.IsBusy && _cluster.IsHealthy ? looks + 1 : 0;
            return looks > 2;
        }
    }

    private void Await(Func<bool> condition, string failure, long limit = RecoveryLimit)
    {
        for (long end = _world.Now + limit; !condition(); _world.Run(LookInterval))
        {
            if (_world.Now > end)
            {
                throw new PropertyViolationException("N10 recovery", $"{failure}: {_cluster}");
            }
        }
    }

    private void Repeat(long delay, Action action) => _world.In(delay, () =>
    {
        if (!_world.IsOver)
        {
            action();
        }
    });

    private void Call()
    {
        if (_isLoaded)
        {
            _clients.MakeCall();
        }

        Repeat(_world.Random.Wait(25 * NodeWorld.Millisecond), Call);
    }

    private void Look()
    {
        _calls.Check();
        _status.Look();
        _operator.Watch();
        Repeat(LookInterval, Look);
    }

    /// <summary>A node that is not stopped stays registered with the process's metrics.</summary>
    private void EndAll()
    {
        (_aimedFaults.IsArmed, _aimedActions.IsArmed) = (false, false);
        foreach (NodeHost host in _cluster.Hosts)
        {
            host.Crash();
        }

        _world.Drain();
    }
}
