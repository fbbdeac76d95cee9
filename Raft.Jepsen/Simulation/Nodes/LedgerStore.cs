using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The database of a durable state machine. Writes are atomic, and a crash may lose those since the last flush.</summary>
internal sealed class LedgerStore
{
    private List<(LedgerState State, AppliedPosition Position)> _sinceFlush = [default];

    public (LedgerState State, AppliedPosition Position) Current => _sinceFlush[^1];

    public void Write(LedgerState state, AppliedPosition position) => _sinceFlush.Add((state, position));

    public void Flush() => _sinceFlush = [Current];

    public void Crash(NodeWorld world) => _sinceFlush = [world.Pick([_sinceFlush[0], Current, world.Pick(_sinceFlush)])];
}
