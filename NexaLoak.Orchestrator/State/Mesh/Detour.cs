namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>Packets from one server to another go through a third one first. Servers are named by their Raft ids.</summary>
internal sealed record Detour(ulong From, ulong To, ulong Via);
