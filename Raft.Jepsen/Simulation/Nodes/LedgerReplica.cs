using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>What clients use of one group in one process. <paramref name="Client"/> is <c>null</c> without sessions.</summary>
internal sealed record LedgerReplica(IRaft Node, RaftClient? Client, LedgerMachine Machine)
{
    public CommandLedger Ledger => Machine.Ledger;

    public int Count => Machine.State.Count;
}
