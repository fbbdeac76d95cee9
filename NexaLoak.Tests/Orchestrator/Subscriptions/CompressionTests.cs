using System.IO.Compression;
using System.Text;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A subscription fits into a connection that freezes after 16 KiB.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CompressionTests
{
    // A chain of 3.5 kB, a post-quantum key share, session tickets, the response's headers, and those of TLS and IP.
    private const int ConnectionOverhead = 7_500;

    [TestCase("gzip", ExpectedResult = true)]
    [TestCase("br;q=1.0, GZip;q=0.9, deflate;q=0.8", ExpectedResult = true)]
    [TestCase("gzip, deflate, br, zstd", ExpectedResult = true)]
    [TestCase("", ExpectedResult = false)]
    [TestCase("identity", ExpectedResult = false)]
    [TestCase("br", ExpectedResult = false)]
    [TestCase("gzip;q=0", ExpectedResult = false)]
    [TestCase("gzip; q=0.000, *", ExpectedResult = false)]
    [TestCase("notgzip", ExpectedResult = false)]
    [TestCase("\";=", ExpectedResult = false)]
    public bool Only_a_client_that_asks_for_gzip_gets_it(string header) =>
        SubscriptionRequest.Read(Encoding.ASCII.GetBytes($"GET /token HTTP/1.1\r\nAccept-Encoding: {header}\r\n\r\n"))!.AcceptsGzip;

    [Test]
    public void Three_locations_fit_for_Clash_Verge_without_compression()
    {
        string body = LocatedFleet.Ask(new SubscriptionQuery("") { Agent = "clash-verge/v2.4.3" }, "de nl fi fi fi").Body;

        Assert.That(Encoding.UTF8.GetByteCount(body) + ConnectionOverhead, Is.AtMost(16 << 10));
    }

    [TestCase("Happ/4.2.1", "", "")]
    [TestCase("v2rayNG/2.0.18", "", "")]
    [TestCase("SFA/1.13.2", "", "")]
    [TestCase("ClashMetaForAndroid/2.11.20.Meta", "", "")]
    [TestCase("HiddifyNext/2.5.7", "", "")]
    [TestCase("Shadowrocket/2070", "", "")]
    [TestCase("Mozilla/5.0 (Linux; Android 14)", "text/html", "ru")]
    [TestCase("Mozilla/5.0 (iPhone)", "text/html", "fa")]
    [TestCase("Mozilla/5.0", "text/html", "zh")]
    public void Ten_locations_fit(string agent, string accept, string language)
    {
        var query = new SubscriptionQuery("")
        {
            Agent = agent,
            Accept = accept,
            Language = language,
        };
        string body = LocatedFleet.Ask(query, "de nl fi us gb fr se pl jp sg").Body;

        byte[] packed = Gzip.Compress(Encoding.UTF8.GetBytes(body));

        TestContext.Out.WriteLine($"{body.Length} characters, {packed.Length} bytes with gzip");
        using var reader = new StreamReader(new GZipStream(new MemoryStream(packed), CompressionMode.Decompress));
        Assert.That(reader.ReadToEnd(), Is.EqualTo(body).And.Length.GreaterThan(8_000));
        Assert.That(packed.Length + ConnectionOverhead, Is.AtMost(16 << 10));
    }
}
