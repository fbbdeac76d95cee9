using System.Buffers;
using Raft.Core.Consensus;
using Raft.Core.StateMachine.Members;

namespace Raft.Core.StateMachine;

/// <summary>
/// Hashes JSON while it is written, without keeping it. The order of properties and of array items is ignored, because dictionaries and
/// sets enumerate in a different order in each process. Replicas compare the result, so the algorithm is part of the wire format.
/// </summary>
internal sealed class JsonChecksum(CancellationToken cancellationToken) : IBufferWriter<byte>
{
    /// <summary>Keeps these checksums from being compared with those of a hand-written predecessor of the same version.</summary>
    public const ulong Format = 1 << 16;

    private const ulong FnvOffset = 0xCBF29CE484222325;
    private const ulong FnvPrime = 0x100000001B3;

    private readonly Stack<(ulong Sum, ulong Item)> _parents = new();
    private byte[] _buffer = new byte[4096];
    private ulong _sum;
    private bool _isInString;
    private bool _isEscaped;

    /// <summary>The hash of the current item; after the last byte, that of the document.</summary>
    public ulong Value { get; private set; } = FnvOffset;

    /// <summary>Gets the same bytes, so that the state is serialized once.</summary>
    public MemberHasher? Members { get; init; }

    public Memory<byte> GetMemory(int sizeHint = 0) => _buffer = sizeHint > _buffer.Length ? new byte[sizeHint] : _buffer;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Members?.Append(_buffer.AsSpan(0, count));

        // This loop sees every byte of the state, so it works on locals.
        (ulong item, bool isInString, bool isEscaped) = (Value, _isInString, _isEscaped);
        foreach (byte next in _buffer.AsSpan(0, count))
        {
            if (!isInString && (char)next is '{' or '[' or ',' or '}' or ']')
            {
                item = AddDelimiter((char)next, item);
                continue;
            }

            item = (item ^ next) * FnvPrime;
            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }

        (Value, _isInString, _isEscaped) = (item, isInString, isEscaped);
    }

    /// <summary>Returns the hash of the item that is current after the delimiter.</summary>
    private ulong AddDelimiter(char delimiter, ulong item)
    {
        switch (delimiter)
        {
            case '{' or '[':
                _parents.Push((_sum, item));
                _sum = delimiter;
                return FnvOffset;
            case ',':
                _sum += ElectionTimer.Mix(item);
                return FnvOffset;
            default:
                ulong items = _sum + ElectionTimer.Mix(item);
                (_sum, ulong name) = _parents.Pop();
                return ElectionTimer.Mix(name ^ items);
        }
    }
}
