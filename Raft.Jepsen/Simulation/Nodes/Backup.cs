namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A backup file, and what it must hold.</summary>
internal sealed record Backup(byte[] File, KeptState Content);
