using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>One process of a member, from its start to its end.</summary>
internal record HostedProcess(RaftNode Node, NodeProcessClock Clock, SimulatedNodeScheduler Scheduler)
{
    public bool HasEnded { get; set; }

    public bool IsStopping { get; set; }

    public virtual void Start() => Node.Start();

    /// <summary>The orderly stop that a host performs.</summary>
    public virtual Task StopAsync() => Node.StopAsync();
}
