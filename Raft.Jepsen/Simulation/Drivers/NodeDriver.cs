using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Storage;
using Raft.Jepsen.Simulation.Clients;
using Raft.Jepsen.Simulation.Faults;

namespace Raft.Jepsen.Simulation.Drivers;

/// <summary>Feeds the cores of the nodes and carries out what they ask for.</summary>
internal sealed class NodeDriver
{
    private readonly World _world;
    private readonly Disks _disks;
    private readonly CommandServer _commands;
    private readonly ReadServer _reads;
    private readonly FaultSchedule _faults;
    private readonly Func<SimulatedNode, HashStateMachine> _newStateMachine;
    private readonly IRaftTrace? _protocolTrace;
    private readonly DeliveryTally _deliveries;
    private readonly CoreWatch _watch;
    private readonly Deferral _deferral;
    private readonly Outbox _outbox;
    private readonly LogWriter _writer;
    private readonly SnapshotDriver _snapshots;

    /// <param name="world">What is driven.</param>
    /// <param name="disks">What becomes of writes.</param>
    /// <param name="commands">Gets what is committed.</param>
    /// <param name="reads">Gets the reads that are confirmed.</param>
    /// <param name="faults">What goes wrong between two steps of a driver.</param>
    /// <param name="newStateMachine">Makes the state machine of a node that starts.</param>
    /// <param name="protocolTrace">Hears of the protocol events of all nodes; <c>null</c> for nobody.</param>
    public NodeDriver(
        World world, Disks disks, CommandServer commands, ReadServer reads, FaultSchedule faults, Func<SimulatedNode, HashStateMachine> newStateMachine,
        IRaftTrace? protocolTrace)
    {
        (_world, _disks, _commands, _reads, _faults) = (world, disks, commands, reads, faults);
        (_newStateMachine, _protocolTrace) = (newStateMachine, protocolTrace);
        _deliveries = new DeliveryTally(world);
        _watch = new CoreWatch(world);
        _deferral = new Deferral(world);
        _outbox = new Outbox(world);
        _writer = new LogWriter(world, disks, _outbox);
        _snapshots = new SnapshotDriver(world, disks, _outbox);
    }

    public void Start(SimulatedNode node)
    {
        if (node.IsUp || node.StaysDown || _disks.RefusesToStart(node))
        {
            return;
        }

        RecoveredState recovered = _world.Mutant.Recover(node.Disk.Recover());
        node.Incarnation++;
        node.Core = new RaftCore(
            node.Id, ClusterConfiguration.Empty, _world.Mutant.Configure(node.Options), recovered, node.Disk, node.CoreRandom.Next(), _protocolTrace,
            _world.Mutant.Rules);
        _world.TellTime(node);
        node.StateMachine = _newStateMachine(node);
        if (recovered.Snapshot is { } snapshot)
        {
            _snapshots.Restore(node, snapshot);
        }

        node.Ready = new Ready();
        node.SeenRole = Role.Follower;
        node.SeenTerm = node.Core.Term;
        node.SeenCommit = node.Core.CommitIndex;
        node.SeenTransfer = false;
        _world.Notes?.Add(node, $"starts in term {node.Core.Term}, log up to {node.Core.LastLogId}, commit {node.Core.CommitIndex}");
        _world.Invariants.OnRestarted(node, recovered);
        if (recovered.IsEmpty && _world.Founders.Contains(node.Id))
        {
            node.Core.Bootstrap(_world.Founders);
        }

        _world.TellTime(node);
        node.Core.OnGone(NodeId.None);
        if (node.CampaignsAtStart)
        {
            node.CampaignsAtStart = false;
            _world.TellTime(node);
            node.Core.Campaign();
        }

        AfterInput(node);
    }

    public void Tick(SimulatedNode node)
    {
        _world.Scheduler.In(_world.Plan.TickLength * node.TickPerMille / 1000, new SimulationEvent(EventKind.Tick, node.Position, 0, 0));
        if (node.IsUp)
        {
            _world.Mutant.Tick(node);
            AfterInput(node);
        }
    }

    public void Deliver(SimulatedNode node, in Message message)
    {
        if (!node.IsUp || message.Type == MessageType.None)
        {
            return;
        }

        _deliveries.Count(node, message);
        _world.Notes?.Add(node, $"gets  {MessageText.Describe(message)}", message.From);
        _world.Invariants.OnDelivering(node, message);
        _world.Mutant.Deliver(node, message);
        Deferral.OnDelivered(node.Core!, message);
        AfterInput(node);
    }

    /// <summary>Connections to another node are refused. It may be back by now, or have never ended.</summary>
    public void HearOfEnd(SimulatedNode node, NodeId ended)
    {
        if (!node.IsUp)
        {
            return;
        }

        if (node.Core!.Leader == ended)
        {
            _world.Notes?.Add(node, $"hears that {ended} has ended");
            _world.Count(_world.Nodes[(int)ended.Value - 1].IsLeader ? Occurrence.LeaderWronglySaidToHaveEnded : Occurrence.LeaderEnded);
        }

        node.Core.OnGone(ended);
        AfterInput(node);
    }

    public void Persisted(SimulatedNode node, ulong sequence)
    {
        if (sequence <= node.Disk.PersistedSequence)
        {
            return;
        }

        if (node.DiskFault is not null && _disks.TakeFault(node) is { } failure)
        {
            node.Disk.Fail();
            if (!_disks.Ignores(failure))
            {
                _faults.Crash(node, failure);
                return;
            }
        }

        _writer.Complete(node, sequence);
        AfterInput(node);
    }

    public void SnapshotSaved(SimulatedNode node)
    {
        if (_snapshots.Save(node))
        {
            AfterInput(node);
        }
    }

    public void ChunkWritten(SimulatedNode node)
    {
        _snapshots.ChunkWritten(node);
        AfterInput(node);
    }

    public void AfterInput(SimulatedNode node)
    {
        _watch.LookAtLeader(node);
        if (node.DrainScheduled)
        {
            return;
        }

        if (!_world.IsHealing && node.DriverRandom.Chance(_world.Plan.LateDrain))
        {
            node.DrainScheduled = true;
            _world.Scheduler.In(
                node.DriverRandom.Wait(_world.Plan.LinkDelay), new SimulationEvent(EventKind.Drain, node.Position, node.Incarnation, 0));
            return;
        }

        Drain(node);
    }

    public void Drain(SimulatedNode node)
    {
        Ready ready = node.Ready;
        _deferral.Update(node);
        if (!node.Core!.TakeReady(ready))
        {
            Watch(node);
            _faults.FireTriggers(node);
            return;
        }

        Fault? crash = _faults.CrashInReady(node);
        if (CarryOut(node, ready, crash?.Amount ?? int.MaxValue))
        {
            _writer.HoldOrRelease(node, ready.Number);
            _faults.FireTriggers(node);
        }
        else
        {
            _world.Count(Occurrence.CrashBetweenEffects);
            _faults.Strike(crash!);
        }
    }

    /// <summary>
    /// Carries out what the core asks for, as far as the number of effects allows. Returns false when they do not suffice.
    /// </summary>
    private bool CarryOut(SimulatedNode node, Ready ready, int effects)
    {
        if (ready.Write is { } write)
        {
            if (effects-- == 0)
            {
                return false;
            }

            _writer.Issue(node, write);
        }

        Watch(node);
        for (int i = 0; i < ready.Messages.Count; i++)
        {
            if (effects-- == 0)
            {
                return false;
            }

            _outbox.SendOrWait(node, ready.Messages[i]);
        }

        if (effects == 0)
        {
            return false;
        }

        _snapshots.CarryChunks(node, ready);
        if (ready.Restore is { } snapshot)
        {
            _world.Count(Occurrence.SnapshotInstalled);
            _snapshots.Restore(node, snapshot);
        }

        _commands.Apply(node, _world.Mutant.ApplyLimit(node, ready.ApplicableIndex));
        node.Core!.OnApplied(node.StateMachine.AppliedIndex);
        _reads.End(node, ready);
        _reads.Serve(node);
        _snapshots.CaptureIfDue(node);
        return true;
    }

    /// <summary>What a driver sees of a core also when there is nothing to carry out.</summary>
    private void Watch(SimulatedNode node)
    {
        _commands.Abandon(node);
        _watch.Look(node);
    }
}
