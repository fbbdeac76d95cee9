using Raft.Core.Groups;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A process with replicas of the ledger's state machine.</summary>
internal abstract record RunningNode(RaftNode Node, NodeProcessClock Clock, SimulatedNodeScheduler Scheduler)
    : HostedProcess(Node, Clock, Scheduler)
{
    public long StartedAt { get; } = Clock.GetTimestamp();

    /// <summary>Since when every look has found it healthy.</summary>
    public long? HealthySince { get; set; }

    /// <summary>The replicas that serve now.</summary>
    public abstract IReadOnlyList<LedgerReplica> Replicas { get; }

    /// <summary>What a readiness probe is told.</summary>
    public virtual bool IsReady => Node.Status.IsReady;

    public virtual RaftHealth Health => RaftHealth.Evaluate(Node.Status);

    public IRaft? NodeOf(GroupId group) => group.IsDefault ? Node : Replicas.FirstOrDefault(replica => replica.Ledger.Group == group)?.Node;
}
