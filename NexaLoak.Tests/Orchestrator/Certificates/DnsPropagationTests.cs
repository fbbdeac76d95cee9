using System.Text;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.NameServer;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Providers;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>The wait for a challenge record, with a resolver and two name servers on loopback.</summary>
[Platform("Linux")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class DnsPropagationTests : IDisposable
{
    private const string Name = "_acme-challenge.vpn.example.com";
    private const int Never = int.MaxValue;

    private readonly SkippingTimeProvider _time = new();
    private readonly LogSink _log = new();

    public void Dispose() => _log.Dispose();

    [Test]
    public async Task It_waits_until_the_slowest_name_server_has_every_text()
    {
        await WaitAsync(ShowsAfter(0), ShowsAfter(20));

        Assert.That(_time.Elapsed.TotalSeconds, Is.InRange(20, 25));
        Assert.That(_log.Warnings, Is.Empty);
    }

    [Test]
    public async Task A_name_server_that_has_answered_is_awaited_through_an_outage()
    {
        await WaitAsync(ShowsAfter(0), query => _time.Elapsed.TotalSeconds is > 1 and < 30 ? Refuse(query) : ShowsAfter(30)(query));

        Assert.That(_time.Elapsed.TotalSeconds, Is.InRange(30, 35));
    }

    [Test]
    public async Task A_record_that_never_appears_is_a_failure_that_names_the_server()
    {
        await Assert.ThatAsync(
            () => WaitAsync(ShowsAfter(0), ShowsAfter(Never)),
            Throws.TypeOf<DnsException>().With.Message.Contains("still missing at ns2.example.net. Check that the registrar")
        );
        Assert.That(_time.Elapsed, Is.EqualTo(TimeSpan.FromMinutes(3)));
    }

    [Test]
    public async Task An_unusable_name_server_is_skipped_and_logged()
    {
        await WaitAsync(ShowsAfter(10), Refuse);

        Assert.That(_time.Elapsed.TotalSeconds, Is.InRange(10, 15));
        Assert.That(_log.Warnings.Single(), Does.Contain("ns2.example.net"));
    }

    [Test]
    public async Task Answers_from_an_intercepting_cache_lead_to_the_fixed_wait()
    {
        await WaitAsync(_ => new DnsAnswer { Code = DnsResponseCode.NameError }, Refuse);

        AssertFallback("not authoritative");
    }

    [Test]
    public async Task A_silent_resolver_leads_to_the_fixed_wait()
    {
        await using var resolver = new ScriptedNameServer("127.0.0.1", 0, _ => null);

        await WaitAsync(new NameServerLookup("example.com", resolver.EndPoint) { Timeout = TimeSpan.FromMilliseconds(20) });

        AssertFallback("did not answer");
    }

    [Test]
    public async Task An_emulated_zone_is_not_looked_up_at_the_resolver_of_the_system()
    {
        await WaitAsync(new NameServerLookup("example.com", resolver: null) { IsEmulated = true });

        AssertFallback("dns.resolver");
    }

    private static DnsAnswer Refuse(DnsQuery query) => new() { Code = DnsResponseCode.Refused };

    private static DnsAnswer Answer(DnsQuery query, params byte[][] records) =>
        new()
        {
            Code = DnsResponseCode.NoError,
            Answers = [.. records.Select(data => new DnsAnswerRecord(query.Name, query.Type, 60, data))],
        };

    private static DnsAnswer Resolve(DnsQuery query) =>
        query.Type switch
        {
            DnsType.NS => Answer(query, DnsData.Name("ns1.example.net"), DnsData.Name("ns2.example.net")),
            DnsType.A => Answer(
                query,
                [
                    [127, 0, 53, query.Name == "ns1.example.net" ? (byte)1 : (byte)2],
                ]
            ),
            _ => Answer(query),
        };

    private static byte[] Text(string text) => [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    private Func<DnsQuery, DnsAnswer> ShowsAfter(int seconds) =>
        query => Answer(query, Text("one"), Text(_time.Elapsed.TotalSeconds >= seconds ? "two" : "old")) with { IsAuthoritative = true };

    private void AssertFallback(string reason)
    {
        Assert.That(_time.Elapsed.TotalSeconds, Is.InRange(60, 65));
        Assert.That(_log.Warnings.Single(), Does.Contain("waiting 60 s").And.Contain(reason));
    }

    private async Task WaitAsync(Func<DnsQuery, DnsAnswer> first, Func<DnsQuery, DnsAnswer> second)
    {
        await using var resolver = new ScriptedNameServer("127.0.0.1", 0, Resolve);
        await using var ns1 = new ScriptedNameServer("127.0.53.1", 0, first);
        await using var ns2 = new ScriptedNameServer("127.0.53.2", ns1.EndPoint.Port, second);
        await WaitAsync(new NameServerLookup("example.com", resolver.EndPoint) { Port = ns1.EndPoint.Port, Timeout = Eventually.Limit });
    }

    private Task WaitAsync(NameServerLookup lookup) =>
        new DnsPropagation(lookup, new FakeZones(), _time, _log.CreateLogger<DnsPropagation>()).WaitAsync(Name, ["one", "two"], default);
}
