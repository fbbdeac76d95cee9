namespace Raft.Transport.Grpc.Codec;

/// <summary>
/// Memory for the payloads of one message. Small payloads share arrays that stay out of the large object heap, which only a full garbage
/// collection frees.
/// </summary>
/// <param name="totalBytes">The size of all payloads together.</param>
internal struct PayloadArena(int totalBytes)
{
    private const int BlockBytes = 64 << 10;

    // Bounds the unused space at the end of a block.
    private const int MaxSharedBytes = BlockBytes / 16;

    private Memory<byte> _free;
    private int _remaining = totalBytes;

    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> payload)
    {
        if (payload.Length > _free.Length && payload.Length <= MaxSharedBytes)
        {
            _free = GC.AllocateUninitializedArray<byte>(Math.Min(_remaining, BlockBytes));
        }

        _remaining -= payload.Length;
        if (payload.Length > _free.Length)
        {
            return payload.ToArray();
        }

        Memory<byte> copy = _free[..payload.Length];
        _free = _free[payload.Length..];
        payload.CopyTo(copy.Span);
        return copy;
    }
}
