namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>What an engine has written to one socket of a user between two readings.</summary>
internal readonly record struct SocketWrite(ulong Inode, ulong User, long Bytes);
