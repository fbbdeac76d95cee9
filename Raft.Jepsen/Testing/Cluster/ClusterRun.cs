using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Testing.Replicas;

namespace Raft.Testing.Cluster;

/// <summary>One seed: faults under load, and then recovery until every replica has applied every command.</summary>
internal sealed class ClusterRun
{
    private const long Step = 250 * NodeWorld.Millisecond;
    private const long CallInterval = 30 * NodeWorld.Millisecond;
    private const long RecoveryLimit = 120 * NodeWorld.Second;

    private readonly SimulationPlan _plan;
    private readonly NodeWorld _world;
    private readonly NodeNetwork _network;
    private readonly ReplicaHost[] _hosts;
    private readonly ClusterClients _clients;
    private readonly NodeFaults _faults;
    private bool _isLoaded = true;

    public ClusterRun(SimulationPlan plan, int seed, Workspace workspace)
    {
        _plan = plan;
        var timeline = new Timeline(plan.Log);
        _world = new NodeWorld(unchecked((ulong)seed), timeline.Add);

        // The size of the user's snapshots decides how many messages a link carries.
        _network = new NodeNetwork(_world) { IsBurstExpected = true, IsNoisy = _world.OneIn(2) };
        Ledger = new ReplicaLedger(_world, plan, timeline, workspace);
        var members = new ClusterConfiguration(Enumerable.Range(1, plan.Nodes).Select(static id => new NodeId((ulong)id)));
        MachineDefinition first = plan.Previous?.Machine ?? plan.Machine;
        _hosts = [.. members.Members.Select(id => new ReplicaHost(_world, _network, DrawOptions(id, members), first, Ledger, workspace))];
        _clients = new ClusterClients(_world, Ledger, plan, seed);
        _faults = new NodeFaults(_world, _hosts, _network);
    }

    public ReplicaLedger Ledger { get; }

    public Defect? Run()
    {
        Catch(() =>
        {
            Ledger.Start();
            Array.ForEach(_hosts, static host => host.Start());
            Call();
            if (_plan.Previous is { } previous)
            {
                RunUpdate(previous.Machine);
            }

            RunFaults(_plan.Duration);
            Recover();
        });
        Array.ForEach(_hosts, static host => host.Crash());
        Catch(_world.Drain);
        Catch(Ledger.Dispose);
        return Ledger.Defect;
    }

    public SimulationReport AddTo(SimulationReport report) =>
        report with
        {
            Seeds = report.Seeds + 1,
            Commands = report.Commands + Ledger.Commands.Count,
            Reads = report.Reads + _clients.Reads,
            Crashes = report.Crashes + _world.Occurrences[(int)NodeOccurrence.Crash] + _world.Occurrences[(int)NodeOccurrence.OrderlyStop],
            Partitions = report.Partitions + _world.Occurrences[(int)NodeOccurrence.Partition],
            Restores = report.Restores + Ledger.Restores.Count,
        };

    private RaftNodeOptions DrawOptions(NodeId id, ClusterConfiguration members) =>
        new()
        {
            Id = id,
            Configuration = members,
            Raft = new RaftOptions { LeaseReads = _world.OneIn(2), TrailingEntries = (ulong)_world.Random.Between(0, 20) },
            Snapshots = new SnapshotPolicy { Entries = (ulong)_world.Random.Between(10, 60) },
        };

    private void Catch(Action action)
    {
        try
        {
            action();
        }
        catch (DefectException error)
        {
            Ledger.Fail(error.Defect);
        }
        catch (PropertyViolationException error)
        {
            Ledger.Fail(new Defect(SimulationFailureKind.NoProgress, $"The simulation cannot continue: {error.Detail}."));
        }
    }

    private void RunUpdate(MachineDefinition previous)
    {
        foreach (MachineDefinition version in new[] { _plan.Machine, previous, _plan.Machine })
        {
            foreach (ReplicaHost host in _hosts)
            {
                RunFaults(_plan.Duration / (2 * _hosts.Length));
                host.Deploy(version);
            }

            // Every node runs this version on the current state before it is replaced.
            Recover();
        }

        Task? activation = null;
        _isLoaded = true;
        Await(Activate, "The new version is not activated");

        bool Activate()
        {
            if (activation is null or { IsFaulted: true } && SimulatedHost.LeaderOf(_hosts)?.Process is { } leader)
            {
                activation = leader.Node.ActivateVersionAsync(leader.Replica.Version);
            }

            return activation is { IsCompletedSuccessfully: true };
        }
    }

    private void RunFaults(long duration)
    {
        _isLoaded = true;
        for (long end = _world.Now + duration; _world.Now < end; )
        {
            Advance(_world.Random.Between(Step, 2 * NodeWorld.Second));
            _faults.Inject();
        }
    }

    private void Recover()
    {
        _world.Log("no further faults");
        (_network.IsNoisy, _isLoaded) = (false, false);
        Advance(Math.Max(0, _faults.OverAt - _world.Now) + Step);
        long acknowledged = _clients.Acknowledged;
        _isLoaded = true;
        Await(() => _clients.Acknowledged > acknowledged, "No command succeeds");
        _isLoaded = false;
        Await(() => _hosts.All(host => host.Process?.Replica.Position == Ledger.Commands.Count), "A replica does not catch up");
    }

    private void Await(Func<bool> condition, string failure)
    {
        for (long end = _world.Now + RecoveryLimit; !condition(); Advance(Step))
        {
            if (_world.Now > end)
            {
                string message = $"{failure} after the faults have ended.\n  last error of a call: {_clients.LastError ?? "none"}";
                throw new DefectException(new Defect(SimulationFailureKind.NoProgress, message));
            }
        }
    }

    private void Advance(long microseconds)
    {
        _world.Run(microseconds, () => Ledger.Defect is not null);
        if (Ledger.Defect is { } defect)
        {
            throw new DefectException(defect);
        }

        _clients.Check();
        foreach (ReplicaHost host in _hosts)
        {
            if (host.Process?.Node.Status.Failure is { } failure)
            {
                string message = $"Node {host.Id} stopped: {failure.Message}";
                throw new DefectException(new Defect(SimulationFailureKind.NoProgress, message, failure));
            }
        }
    }

    private void Call()
    {
        if (_world.IsOver)
        {
            return;
        }

        if (_isLoaded && _world.Pick(_hosts).Process is { Clock.IsPaused: false } process)
        {
            _clients.MakeCall(process);
        }

        _world.In(_world.Random.Wait(CallInterval), Call);
    }
}
