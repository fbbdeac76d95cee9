using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Raft.Core.Storage;

/// <summary>
/// CRC-32C (Castagnoli), which finds every error burst of up to 32 bits and every flip of up to three bits in a
/// record. The checksum of <see cref="SnapshotMetadata"/>, the same on every node and in every storage.
/// </summary>
public static class Crc32C
{
    private const int LaneBytes = 128;
    private const int BlockBytes = 4 * LaneBytes;

    /// <summary>For each of a remainder's four bytes and each of its values, what a lane of zeros makes of it.</summary>
    private static readonly uint[] _afterZeros = [.. Enumerable.Range(0, 4 * 256).Select(static i => InTurn((uint)(i % 256) << (i / 256 * 8), new byte[LaneBytes]))];

    /// <summary>Continues <paramref name="crc"/> (at first: 0, or a salt) over <paramref name="bytes"/>.</summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        crc = ~crc;
        for (; Sse42.X64.IsSupported && bytes.Length >= BlockBytes; bytes = bytes[BlockBytes..])
        {
            crc = InLanes(crc, bytes);
        }

        return ~InTurn(crc, bytes);
    }

    /// <summary>
    /// One block. The processor can begin a step in each cycle, but a step takes three, so it is given four that don't wait for each other. The checksum is
    /// linear, which lets the lanes be joined afterwards.
    /// </summary>
    private static uint InLanes(ulong first, ReadOnlySpan<byte> block)
    {
        const int Words = LaneBytes / sizeof(ulong);
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(block[..BlockBytes]);
        ulong second = 0, third = 0, fourth = 0;
        for (int i = 0; i < Words; i++)
        {
            // Compiled ahead of time, BitOperations would ask at each step what the processor can do.
            first = Sse42.X64.Crc32(first, words[i]);
            second = Sse42.X64.Crc32(second, words[i + Words]);
            third = Sse42.X64.Crc32(third, words[i + (2 * Words)]);
            fourth = Sse42.X64.Crc32(fourth, words[i + (3 * Words)]);
        }

        return AfterZeros(AfterZeros(AfterZeros((uint)first) ^ (uint)second) ^ (uint)third) ^ (uint)fourth;
    }

    private static uint InTurn(uint crc, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (byte b in bytes)
        {
            crc = BitOperations.Crc32C(crc, b);
        }

        return crc;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint AfterZeros(uint crc)
        => _afterZeros[(byte)crc] ^ _afterZeros[256 + (byte)(crc >> 8)] ^ _afterZeros[512 + (byte)(crc >> 16)] ^ _afterZeros[768 + (crc >> 24)];
}
