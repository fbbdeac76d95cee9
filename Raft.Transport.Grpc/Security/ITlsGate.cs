using System.Net;

namespace Raft.Transport.Grpc.Security;

/// <summary>
/// Hides a node's certificate, which names its cluster, from port scanners. A TLS server sends its certificate before it sees the caller's,
/// so the gate decides by the server name (SNI) of the handshake. Implementations must be thread-safe.
/// </summary>
public interface ITlsGate
{
    /// <summary>The DNS name that this node asks its peers for, in place of the host of their address. It is never resolved.</summary>
    string ServerName { get; }

    /// <summary>Whether the caller may start a handshake. It still needs a certificate of the cluster to complete it.</summary>
    /// <param name="serverName">The name that it asked for; empty if it sent none.</param>
    /// <param name="caller">Its address.</param>
    bool Admits(string serverName, EndPoint? caller);
}
