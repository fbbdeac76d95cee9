using System.Diagnostics;
using System.Text;
using NUnit.Framework;
using Raft.Core.Tracing;

namespace NexaLoak.Tests.Tracing;

[TestFixture]
public sealed class TraceContextCodecTests
{
    private const string Parent = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01";

    [Test]
    public void Each_command_has_its_own_line()
    {
        ReadOnlySpan<byte> lines = TraceContextCodec.Encode([null, $"{Parent} a=1, b=2", Parent]).Span;
        Assert.That(Encoding.ASCII.GetString(lines), Is.EqualTo($"\n{Parent} a=1, b=2\n{Parent}"));
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.Default);
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.EqualTo(Context("a=1, b=2")));
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.EqualTo(Context(null)));
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.Default);
    }

    [TestCase("garbage")]
    [TestCase(Parent + "x")]
    [TestCase("ff-0123456789abcdef0123456789abcdef-0123456789abcdef-01")]
    [TestCase("00-00000000000000000000000000000000-0123456789abcdef-01")]
    [TestCase("00-0123456789abcdef0123456789abcdef-0000000000000000-01")]
    [TestCase("00-0123456789ABCDEF0123456789abcdef-0123456789abcdef-01")]
    [TestCase("00-0123456789abcdef0123456789abcdef-0123456789abcdef-zz")]
    [TestCase("00x0123456789abcdef0123456789abcdefx0123456789abcdefx01")]
    public void A_malformed_line_is_ignored_and_the_next_one_counts(string line)
    {
        ReadOnlySpan<byte> lines = Encoding.UTF8.GetBytes($"{line}\n{Parent}");
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.Default);
        Assert.That(TraceContextCodec.ReadNext(ref lines), Is.EqualTo(Context(null)));
    }

    [Test]
    public void A_received_state_that_is_too_long_or_not_printable_is_dropped()
    {
        string longest = "a=".PadRight(512, 'x');
        Assert.That(Read($"{Parent} {longest}"), Is.EqualTo(Context(longest)));
        Assert.That(new[] { longest + "x", "a=\r1", "a=ä" }.Select(state => Read($"{Parent} {state}")), Has.All.EqualTo(Context(null)));
    }

    [Test]
    public void Any_changed_byte_is_read_without_an_exception()
    {
        byte[] line = Encoding.ASCII.GetBytes($"{Parent} a=1");
        for (int at = 0; at < line.Length; at++)
        {
            foreach (byte value in (byte[])[0, 10, 32, 45, 48, 70, 102, 127, 255])
            {
                ReadOnlySpan<byte> changed = (byte[])[.. line[..at], value, .. line[(at + 1)..]];
                ActivityContext read = TraceContextCodec.ReadNext(ref changed);
                Assert.That(read == default || read.IsRemote, Is.True);
            }
        }
    }

    [Test]
    public void A_long_state_loses_its_large_members_first_and_then_its_last_ones()
    {
        string large = "large=".PadRight(512, 'x');
        string[] members = [.. Enumerable.Range(0, 6).Select(i => $"k{i}=".PadRight(100, 'x'))];
        Assert.That(SentState(large), Is.EqualTo(large));
        Assert.That(SentState(large + "x"), Is.Null);
        Assert.That(SentState($"a=1,{large},b=2"), Is.EqualTo("a=1,b=2"));
        Assert.That(SentState(string.Join(',', members)), Is.EqualTo(string.Join(',', members[..5])));
    }

    [Test]
    public void A_state_cannot_add_a_line()
    {
        using Activity span = new Activity("test") { TraceStateString = $"a=1\n{Parent}" }.Start();
        Assert.That(TraceContextCodec.Format(span), Is.EqualTo(span.Id));
    }

    [Test]
    public void A_span_without_a_W3C_ID_does_not_travel()
    {
        using Activity span = new Activity("test").SetIdFormat(ActivityIdFormat.Hierarchical).Start();
        Assert.That(TraceContextCodec.Format(span), Is.Null);
    }

    [Test]
    public void An_untraced_command_allocates_nothing()
    {
        static bool Untraced()
        {
            ReadOnlySpan<byte> lines = TraceContextCodec.Encode(null).Span;
            return TraceContextCodec.Format(null) is null && lines.IsEmpty && TraceContextCodec.ReadNext(ref lines) == default;
        }

        // The least of several rounds, since the runtime may allocate on this thread when it compiles.
        long least = long.MaxValue;
        for (int round = 0; round < 10; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            bool isUntraced = Untraced();
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.That(isUntraced, Is.True);
        }

        Assert.That(least, Is.Zero);
    }

    private static string? SentState(string state)
    {
        using Activity span = new Activity("test") { TraceStateString = state }.Start();
        string line = TraceContextCodec.Format(span)!;
        return line == span.Id ? null : line[(Parent.Length + 1)..];
    }

    private static ActivityContext Read(string line)
    {
        ReadOnlySpan<byte> lines = Encoding.UTF8.GetBytes(line);
        return TraceContextCodec.ReadNext(ref lines);
    }

    private static ActivityContext Context(string? state) =>
        new(
            ActivityTraceId.CreateFromString(Parent.AsSpan(3, 32)),
            ActivitySpanId.CreateFromString(Parent.AsSpan(36, 16)),
            ActivityTraceFlags.Recorded,
            state,
            isRemote: true
        );
}
