using System.Collections.Immutable;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes.Losses;

/// <summary>A host whose state is the list of numbers that were written, and whose disk can be exchanged.</summary>
internal sealed class LossHost(NodeWorld world, NodeNetwork network, RaftNodeOptions options) : SimulatedHost(world, network, options)
{
    private Numbers _machine = new();

    public ImmutableList<int> Written => _machine.State;

    /// <summary>Stops the host, and gives it another disk or an empty one.</summary>
    /// <returns>The disk that it had.</returns>
    public NodeDisk ReplaceDisk(NodeDisk? other = null)
    {
        Crash();
        NodeDisk old = Disk;
        Disk = other ?? new NodeDisk(World, World.Random.Next() | 1);
        return old;
    }

    /// <summary>From now on, the host joins a cluster if its disk is empty.</summary>
    public void Join() => Options = Options with { Configuration = ClusterConfiguration.Empty };

    protected override HostedProcess CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler) =>
        new(CreateNode(_machine = new(), clock, scheduler), clock, scheduler);

    private sealed class Numbers() : JsonStateMachine<ImmutableList<int>, int, bool>([])
    {
        protected override (ImmutableList<int>, bool) Apply(ImmutableList<int> state, int command) => (state.Add(command), true);
    }
}
