using System.Buffers;
using Raft.Core.Log;

namespace Raft.Core.Node.Restarts;

/// <summary>Replies that their proposers get only once they are recorded. Used by the apply loop.</summary>
internal sealed class HeldReplies(PendingProposals proposals)
{
    private const int MaxBytes = 1 << 20;
    private const int MaxCount = 256;

    private readonly List<(LogId Id, int Length)> _replies = [];
    private ArrayBufferWriter<byte> _bytes = new();

    public bool IsFull => _replies.Count >= MaxCount || _bytes.WrittenCount >= MaxBytes;

    public void Add(LogId id, ReadOnlySpan<byte> reply)
    {
        if (proposals.Count > 0)
        {
            _replies.Add((id, reply.Length));
            _bytes.Write(reply);
        }
    }

    public void Release()
    {
        ReadOnlyMemory<byte> rest = _bytes.WrittenMemory;
        foreach ((LogId id, int length) in _replies)
        {
            proposals.OnApplied(id, rest[..length]);
            rest = rest[length..];
        }

        _replies.Clear();
        _bytes = _bytes.Capacity > MaxBytes ? new() : _bytes;
        _bytes.ResetWrittenCount();
    }
}
