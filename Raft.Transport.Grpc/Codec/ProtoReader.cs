using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Raft.Transport.Grpc.Codec;

/// <summary>Reads fields of the protobuf encoding; refuses whatever does not fit into the bytes that are there.</summary>
internal ref struct ProtoReader(ReadOnlySpan<byte> source)
{
    private const int BitsPerByte = 7;
    private const int MaxVarintBytes = 10;
    private const byte More = 0x80;

    private ReadOnlySpan<byte> _rest = source;

    /// <summary>Number of the field at hand.</summary>
    public int Field { get; private set; }

    /// <summary>Layout of the field at hand.</summary>
    public WireType Type { get; private set; }

    /// <summary>Moves to the next field; its value must be read or skipped before the one after it.</summary>
    /// <returns>False at the end.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveNext()
    {
        if (_rest.IsEmpty)
        {
            return false;
        }

        ulong tag = ReadVarint();
        if (tag is < 8 or > uint.MaxValue)
        {
            throw NoTag(tag);
        }

        Field = (int)(tag >> 3);
        Type = (WireType)(tag & 7);
        return true;
    }

    /// <summary>Reads the value of a numeric field.</summary>
    public ulong ReadNumber()
    {
        Require(WireType.Varint);
        return ReadVarint();
    }

    /// <summary>Reads the value of a field of four bytes.</summary>
    public uint ReadFixed32()
    {
        Require(WireType.Fixed32);
        return BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));
    }

    /// <summary>Reads the content of a field of bytes or of a nested message.</summary>
    public ReadOnlySpan<byte> ReadBlock()
    {
        Require(WireType.LengthDelimited);
        ulong length = ReadVarint();
        return Take(length);
    }

    /// <summary>Passes over a field that is not known.</summary>
    public void Skip()
    {
        switch (Type)
        {
            case WireType.Varint:
                ReadVarint();
                break;
            case WireType.Fixed64:
                Take(sizeof(ulong));
                break;
            case WireType.LengthDelimited:
                ReadBlock();
                break;
            case WireType.Fixed32:
                Take(sizeof(uint));
                break;
            default:
                throw UnknownLayout(Field, Type);
        }
    }

    // Messages are put together apart: a method that does so itself sets up room for it at every call.
    private static WireFormatException NoTag(ulong tag) => new($"{tag} is not the tag of a field.");

    private static WireFormatException UnknownLayout(int field, WireType type)
        => new($"Field {field} has the unknown wire type {(int)type}.");

    private static WireFormatException WrongLayout(int field, WireType type, WireType expected)
        => new($"Field {field} has the wire type {(int)type} instead of {(int)expected}.");

    private static WireFormatException CutOff(int field, ulong announced, int there)
        => new($"Field {field} is cut off: expected {announced} bytes, found {there}.");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly void Require(WireType expected)
    {
        if (Type != expected)
        {
            throw WrongLayout(Field, Type, expected);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Take(ulong length)
    {
        if (length > (ulong)_rest.Length)
        {
            throw CutOff(Field, length, _rest.Length);
        }

        ReadOnlySpan<byte> taken = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return taken;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong ReadVarint()
    {
        if (_rest is [< More and byte only, .. var rest])
        {
            _rest = rest;
            return only;
        }

        return ReadLongVarint();
    }

    private ulong ReadLongVarint()
    {
        ulong value = 0;
        for (int i = 0; i < Math.Min(_rest.Length, MaxVarintBytes); i++)
        {
            ulong bits = _rest[i] & (ulong)(More - 1);
            if (i == MaxVarintBytes - 1 && bits > 1)
            {
                break;
            }

            value |= bits << (i * BitsPerByte);
            if (_rest[i] < More)
            {
                _rest = _rest[(i + 1)..];
                return value;
            }
        }

        throw new WireFormatException("A number is cut off, or longer than 64 bits.");
    }
}
