using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>One process of a member, from its start to its end.</summary>
internal sealed record RunningNode(
    RaftNode Node, RaftClient Client, LedgerMachine Machine, NodeProcessClock Clock, SimulatedNodeScheduler Scheduler)
{
    public bool HasEnded { get; set; }

    public bool IsStopping { get; set; }

    /// <summary>Since when every look has found it healthy.</summary>
    public long? HealthySince { get; set; }
}
