namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>What a client sees of an account, whichever program stores it.</summary>
internal readonly record struct AccountView(long Balance, int Credits, string? Note = null);
