namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The interface that a member's state machines implement.</summary>
internal enum MachineKind
{
    Synchronous,
    Asynchronous,
    Durable,
}
