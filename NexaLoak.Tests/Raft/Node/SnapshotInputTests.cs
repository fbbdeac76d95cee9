using NUnit.Framework;
using Raft.Core.Node.Snapshots;

namespace NexaLoak.Tests.Node;

/// <summary>What a state machine may do with the stream that it is restored from.</summary>
[TestFixture]
internal sealed class SnapshotInputTests
{
    private static IEnumerable<TestCaseData> Readers()
    {
        yield return Case("nothing", static _ => { });
        yield return Case("closes it", static input => input.Dispose());
        yield return Case("reads a part and closes it", static input =>
        {
            using (input)
            {
                input.ReadExactly(new byte[30]);
            }
        });
        yield return Case("looks at the end first", static input =>
        {
            input.Seek(-10, SeekOrigin.End);
            input.ReadExactly(new byte[10]);
            input.Position = 5;
            input.ReadExactly(new byte[20]);
        });
        yield return Case("reads a part twice", static input =>
        {
            input.ReadExactly(new byte[30]);
            input.Position = 0;
            input.ReadExactly(new byte[10]);
        });

        static TestCaseData Case(string name, Action<Stream> reads) => new TestCaseData(reads).SetArgDisplayNames(name);
    }

    [TestCaseSource(nameof(Readers))]
    public void Its_content_is_read_from_start_to_end_in_any_case(Action<Stream> reads)
    {
        using var content = new SummedStream(100);
        using var input = new SnapshotInput(content);
        reads(input);
        input.ReadRest();
        Assert.That(content.Verified, Is.EqualTo(content.Length));
    }

    /// <summary>Sums up as a storage does: whatever goes on where it left off.</summary>
    private sealed class SummedStream(int length) : MemoryStream(new byte[length], writable: false)
    {
        public long Verified { get; private set; }

        public override int Read(Span<byte> buffer)
        {
            long from = Position;
            int count = base.Read(buffer);
            Verified = from <= Verified ? Math.Max(Verified, from + count) : Verified;
            return count;
        }
    }
}
