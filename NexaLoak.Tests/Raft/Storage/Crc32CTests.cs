using NUnit.Framework;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Storage;

/// <summary>The checksum is part of the format, however it is computed.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class Crc32CTests
{
    [Test]
    public void It_has_the_check_value_of_the_standard() => Assert.That(Crc32C.Append(0, "123456789"u8), Is.EqualTo(0xE3069283));

    [Test]
    public void Every_length_gives_what_a_division_bit_by_bit_does([Values(0u, 0xDEADBEEF)] uint salt, [Values(0, 3)] int start)
    {
        const uint Polynomial = 0x82F63B78;
        byte[] bytes = new byte[2100];
        new Random(1).NextBytes(bytes);
        uint remainder = ~salt;
        for (int end = start; end < bytes.Length; end++)
        {
            Assert.That(Crc32C.Append(salt, bytes.AsSpan(start..end)), Is.EqualTo(~remainder), $"up to {end}");
            remainder ^= bytes[end];
            for (int bit = 0; bit < 8; bit++)
            {
                remainder = (remainder >> 1) ^ ((remainder & 1) * Polynomial);
            }
        }
    }
}
