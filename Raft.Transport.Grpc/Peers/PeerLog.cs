using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Peers;

/// <summary>The sender's log messages about a peer.</summary>
internal static partial class PeerLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Connected to node {Peer} at {Address} for {What}")]
    public static partial void Connected(this ILogger logger, NodeId peer, Uri address, string what);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lost node {Peer} at {Address} for {What}: {Reason}")]
    public static partial void Lost(this ILogger logger, NodeId peer, Uri address, string what, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Can't reach node {Peer} at {Address} for {What}; retrying: {Reason}")]
    public static partial void CannotReach(this ILogger logger, NodeId peer, Uri address, string what, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Still can't reach node {Peer} at {Address} for {What}: {Reason}")]
    public static partial void StillCannotReach(this ILogger logger, NodeId peer, Uri address, string what, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Peer} is too slow: dropping {What} while {Messages} messages of {Bytes} bytes are queued")]
    public static partial void Overflow(this ILogger logger, NodeId peer, string what, int messages, long bytes);

    [LoggerMessage(Level = LogLevel.Error, Message = "A message of type {Type} to node {Peer} is larger than the limit of {Limit} bytes and was dropped; raise MaxFrameBytes on all nodes")]
    public static partial void TooLarge(this ILogger logger, MessageType type, NodeId peer, int limit);

    [LoggerMessage(Level = LogLevel.Error, Message = "A call to node {Peer} for {What} failed with an internal error; retrying")]
    public static partial void CallFailed(this ILogger logger, NodeId peer, string what, Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "Sending {What} to node {Peer} stopped permanently after an internal error")]
    public static partial void SenderFailed(this ILogger logger, NodeId peer, string what, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The address of node {Peer} in the cluster's configuration can't be used: {Problem}. "
            + "Correct it with a membership change")]
    public static partial void UnusableAddress(this ILogger logger, NodeId peer, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Peer} is reached at {Address}, the address that it announced")]
    public static partial void Learnt(this ILogger logger, NodeId peer, Uri address);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Peer} connected but gets no responses: at most {Limit} addresses are learned from callers. Add it to the peers")]
    public static partial void TooManyLearnt(this ILogger logger, NodeId peer, int limit);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Peer} at {Address} is not a member; closing its idle connection")]
    public static partial void GivenUp(this ILogger logger, NodeId peer, Uri address);
}
