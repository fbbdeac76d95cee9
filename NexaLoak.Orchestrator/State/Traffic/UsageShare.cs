namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>The part of a <see cref="Usage"/> that one server reported.</summary>
/// <param name="Server">The server's Raft ID, which unlike its name is never reused.</param>
/// <param name="Up">Bytes sent.</param>
/// <param name="Down">Bytes received.</param>
internal sealed record UsageShare(ulong Server, ulong Up, ulong Down);
