using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The checksum of a state machine. It is an object of its own, so that a seed can run without one.</summary>
internal sealed class LedgerChecksum(LedgerMachine machine) : IStateChecksum
{
    public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => machine.ComputeChecksumAsync();
}
