using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A process whose node runs the ledger's state machine itself.</summary>
internal sealed record SingleGroupProcess(
    RaftNode Node,
    RaftClient? Client,
    LedgerMachine Machine,
    NodeProcessClock Clock,
    SimulatedNodeScheduler Scheduler
) : RunningNode(Node, Clock, Scheduler)
{
    public override IReadOnlyList<LedgerReplica> Replicas { get; } = [new(Node, Client, Machine)];
}
