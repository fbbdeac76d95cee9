using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A member's machine: its disk, its wall clock, and the process that runs a real <see cref="RaftNode"/> on them.</summary>
internal abstract class SimulatedHost(NodeWorld world, NodeNetwork network, RaftNodeOptions options)
{
    private HostedProcess? _process;

    public NodeId Id => Options.Id;

    public RaftNodeOptions Options { get; protected set; } = options;

    public NodeDisk Disk { get; protected set; } = new(world, world.Random.Next() | 1);

    /// <summary>By how many microseconds the wall clock is wrong.</summary>
    public long WallError { get; set; }

    /// <summary>The member was removed, and its machine stays off.</summary>
    public bool IsRetired { get; set; }

    /// <summary><c>null</c> while no process runs.</summary>
    public virtual HostedProcess? Process => _process;

    protected NodeWorld World => world;

    /// <summary>The leader of the highest term.</summary>
    public static T? LeaderOf<T>(IEnumerable<T> hosts)
        where T : SimulatedHost =>
        hosts.Where(static host => host.Process?.Node.Status.Role == Role.Leader).MaxBy(static host => host.Process!.Node.Status.Term);

    public void Start()
    {
        if (_process is not null || IsRetired || world.IsOver)
        {
            return;
        }

        world.Log($"node {Id} starts");
        var clock = new NodeProcessClock(world, () => WallError);
        _process = CreateProcess(clock, new SimulatedNodeScheduler(world, clock));
        _process.Start();
    }

    /// <summary>Ends the process. What the node still does on its way out reaches neither disk nor network.</summary>
    public virtual void Crash()
    {
        if (_process is not { } process)
        {
            return;
        }

        world.Log($"node {Id} ends");
        process.HasEnded = true;
        _process = null;
        network.Disconnect(Id);
        Disk.Crash();
        process.Scheduler.ApplyDelay = 0;
        process.Clock.Resume();
    }

    protected abstract HostedProcess CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler);

    protected RaftNode CreateNode(IStateMachine machine, NodeProcessClock clock, SimulatedNodeScheduler scheduler) =>
        new(Options, Disk, network.CreateTransport(Id, clock), machine, clock, logger: null, scheduler);

    protected RaftNode CreateNode(IAsyncStateMachine machine, NodeProcessClock clock, SimulatedNodeScheduler scheduler) =>
        new(Options, Disk, network.CreateTransport(Id, clock), machine, clock, logger: null, scheduler);
}
