namespace Raft.Transport.Grpc.Peers;

/// <summary>There was no connection to a peer, so a request was certainly not sent.</summary>
internal sealed class PeerUnreachableException(string message, Exception? innerException = null) : Exception(message, innerException);
