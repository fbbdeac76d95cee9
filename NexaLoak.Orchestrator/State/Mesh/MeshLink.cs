namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>A server that another one reaches by itself.</summary>
/// <param name="To">Its Raft id.</param>
/// <param name="LatencyUs">Half a round trip, in microseconds.</param>
/// <param name="Endpoint">Where its packets come from, as <c>address:port</c>; empty when its own address says it.</param>
internal sealed record MeshLink(ulong To, uint LatencyUs, string Endpoint);
