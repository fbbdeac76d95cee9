using System.Text;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>How the VPN service tells whom it hands on, and how a website behind the node hears it.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class VisitorLineTests
{
    [TestCase("PROXY TCP4 198.51.100.7 203.0.113.1 50000 443\r\nGET /", "198.51.100.7:50000", "0d0a0d0a000d0a515549540a2111000cc6336407cb007101c35001bb")]
    [TestCase(
        "PROXY TCP6 2001:db8::7 2001:db8::1 50000 443\r\n", "[2001:db8::7]:50000",
        "0d0a0d0a000d0a515549540a2121002420010db800000000000000000000000720010db8000000000000000000000001c35001bb")]
    [TestCase("PROXY UNKNOWN\r\n", null, "0d0a0d0a000d0a515549540a20000000")]
    [TestCase("GET / HTTP/1.1", null, "0d0a0d0a000d0a515549540a20000000")]
    public void Both_versions_say_the_same(string sent, string? source, string binary)
    {
        VisitorLine line = VisitorLine.Read(Encoding.ASCII.GetBytes(sent))!;

        Assert.That(line.Source?.ToString(), Is.EqualTo(source));
        Assert.That(Convert.ToHexStringLower(line.In(2).Span), Is.EqualTo(binary));
        Assert.That(Encoding.ASCII.GetString(line.In(1).Span), Is.EqualTo(sent.StartsWith("PROXY", StringComparison.Ordinal) ? sent[..(sent.IndexOf('\n', StringComparison.Ordinal) + 1)] : ""));
        Assert.That(line.In(0).Length, Is.Zero);
    }

    [TestCase("")]
    [TestCase("PRO")]
    [TestCase("PROXY TCP4 198.51.100.7 203.0.113.1 50000 443\r")]
    public void An_unfinished_one_is_waited_for(string sent) => Assert.That(VisitorLine.Read(Encoding.ASCII.GetBytes(sent)), Is.Null);
}
