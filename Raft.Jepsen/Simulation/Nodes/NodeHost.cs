using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A member's machine: its disk, its wall clock, and the process that runs a real <see cref="RaftNode"/> on them.</summary>
internal sealed class NodeHost(NodeWorld world, NodeNetwork network, CommandLedger ledger, RaftNodeOptions options, NodeMutant mutant)
{
    public static readonly TimeSpan RetryFor = TimeSpan.FromSeconds(3);

    public NodeId Id => options.Id;

    public NodeDisk Disk { get; private set; } = new(world, world.Random.Next() | 1);

    /// <summary>By how many microseconds the wall clock is wrong.</summary>
    public long WallError { get; set; }

    /// <summary>The disk holds a restored backup that the others do not share.</summary>
    public bool IsForeign { get; set; }

    /// <summary>The member was removed, and its machine stays off.</summary>
    public bool IsRetired { get; set; }

    /// <summary><c>null</c> while no process runs.</summary>
    public RunningNode? Process { get; private set; }

    public void Start()
    {
        if (Process is not null || IsRetired || world.IsOver)
        {
            return;
        }

        world.Log($"node {Id} starts");
        var clock = new NodeProcessClock(world, () => WallError);
        var scheduler = new SimulatedNodeScheduler(world, clock);
        var logClock = new LogClock();
        var machine = new LedgerMachine(ledger, logClock);
        var sessions = (ISnapshotStateMachine)SessionStateMachine.Over(machine, logClock);
        IStateMachine stateMachine = mutant == NodeMutant.ClientClockTrusted ? new OpaqueMachine(sessions) : sessions;
        var node = new RaftNode(options, Disk, network.CreateTransport(Id, clock), stateMachine, clock, logger: null, scheduler);
        var client = new RaftClient(node, new RaftSessionOptions { RetryFor = RetryFor, KeepAlive = Timeout.InfiniteTimeSpan }, clock);
        Process = new RunningNode(node, client, machine, clock, scheduler);
        node.Start();
    }

    /// <summary>Ends the process. What the node still does on its way out reaches neither disk nor network.</summary>
    public void Crash()
    {
        if (Process is not { } process)
        {
            return;
        }

        world.Log($"node {Id} ends");
        process.HasEnded = true;
        Process = null;
        network.Disconnect(Id);
        Disk.Crash();
        process.Scheduler.ApplyDelay = 0;
        process.Clock.Resume();
    }

    public void Wipe()
    {
        Crash();
        IsForeign = false;
        Disk = new NodeDisk(world, mutant == NodeMutant.StorageIdReused ? Disk.StorageId : world.Random.Next() | 1);
    }
}
