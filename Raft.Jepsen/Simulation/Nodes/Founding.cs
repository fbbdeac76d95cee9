namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>How a founder is configured, which decides what it does with an empty disk.</summary>
internal enum Founding
{
    /// <summary>It bootstraps, also after a wipe.</summary>
    Bootstrap,

    /// <summary>It bootstraps once, and joins after a wipe.</summary>
    Join,

    /// <summary>It asks the other founders first.</summary>
    Poll,
}
