using System.Buffers.Binary;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// A fast 64-bit hash that is the same in every process. It reveals accidental differences and is not cryptographic. The state hash and
/// saved engine counters depend on it, so it must never change.
/// </summary>
internal static class RowDigest
{
    /// <summary>Hashes bytes and numbers.</summary>
    public static ulong Of(ReadOnlySpan<byte> bytes, params ReadOnlySpan<ulong> numbers)
    {
        ulong hash = Mix((ulong)bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            hash = Mix(hash ^ BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (byte rest in bytes)
        {
            hash = Mix(hash ^ rest);
        }

        foreach (ulong number in numbers)
        {
            hash = Mix(hash ^ number);
        }

        return hash;
    }

    // One step of SplitMix64.
    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
