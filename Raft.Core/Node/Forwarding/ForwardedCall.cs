using Raft.Core.Log;

namespace Raft.Core.Node.Forwarding;

/// <summary>A command on its way to the leader.</summary>
/// <param name="Command">The command.</param>
/// <param name="Proposer">Who waits for it.</param>
/// <param name="Tick">When the node took it.</param>
internal readonly record struct ForwardedCall(ReadOnlyMemory<byte> Command, PooledCompletion<ProposalResult> Proposer, long Tick)
{
    /// <summary>The caller's line of <see cref="Tracing.TraceContextCodec"/>; <c>null</c> if it is not traced.</summary>
    public string? TraceContext { get; init; }

    /// <summary>When the node sent it.</summary>
    public long SentTick { get; init; }

    public long Size => Command.Length + Entry.Overhead + (TraceContext?.Length ?? 0);
}
