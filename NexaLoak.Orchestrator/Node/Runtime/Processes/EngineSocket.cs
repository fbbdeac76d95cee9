using System.Net;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>An open TCP connection.</summary>
/// <param name="Inode">Identifies the socket.</param>
/// <param name="Port">The local port.</param>
/// <param name="Peer">The other end.</param>
internal readonly record struct EngineSocket(ulong Inode, int Port, IPEndPoint Peer)
{
    /// <summary>Milliseconds since the peer was heard; 0 if that is not known.</summary>
    public uint SilentMs { get; init; }
}
