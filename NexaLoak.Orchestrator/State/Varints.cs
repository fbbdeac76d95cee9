namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Keeps short lists of numbers in memory at seven bits a byte, for data that every user has.</summary>
internal static class Varints
{
    private const int MaxBytes = 10;
    private const byte More = 0x80;

    /// <summary>Packs the numbers.</summary>
    public static byte[] Pack(ReadOnlySpan<ulong> numbers)
    {
        Span<byte> bytes = numbers.Length <= 64 ? stackalloc byte[numbers.Length * MaxBytes] : new byte[numbers.Length * MaxBytes];
        int length = 0;
        foreach (ulong number in numbers)
        {
            ulong rest = number;
            for (; rest >= More; rest >>= 7)
            {
                bytes[length++] = (byte)(rest | More);
            }

            bytes[length++] = (byte)rest;
        }

        return bytes[..length].ToArray();
    }

    /// <summary>Appends one number.</summary>
    public static void Add(List<byte> bytes, ulong number)
    {
        for (; number >= More; number >>= 7)
        {
            bytes.Add((byte)(number | More));
        }

        bytes.Add((byte)number);
    }

    /// <summary>Reads the first number, and advances past it.</summary>
    public static ulong Take(ref ReadOnlySpan<byte> bytes)
    {
        ulong number = 0;
        int length = 0;
        do
        {
            number |= (ulong)(bytes[length] & ~More) << (7 * length);
        } while (bytes[length++] >= More);

        bytes = bytes[length..];
        return number;
    }
}
