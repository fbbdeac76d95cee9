using NexaLoak.Orchestrator.Providers.Dns;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Emulators;

/// <summary>What BIND's own client sees, where it is installed.</summary>
[TestFixture]
[CancelAfter(60_000)]
[Long]
public sealed class DigTests
{
    private EmulatorFixture _fixture = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _fixture = await EmulatorFixture.StartAsync();
        for (int i = 1; i <= 5; i++)
        {
            await _fixture.ServiceDomain.AssignAsync($"127.0.1.{i}", new RecordOwner("c1", $"n{i}", 1), CancellationToken.None);
        }
    }

    [TearDown]
    public async Task StopAsync() => await _fixture.DisposeAsync();

    [TestCase("")]
    [TestCase("+tcp")]
    [TestCase("+noedns")]
    [TestCase("+noedns +tcp")]
    [TestCase("+dnssec +cookie")]
    public async Task Dig_sees_the_addresses_over_udp_and_tcp(string options, CancellationToken ct)
    {
        string output = await DigAsync($"+short {options} {EmulatorFixture.Domain} A", ct);

        Assert.That(output.Split('\n', StringSplitOptions.RemoveEmptyEntries), Is.EquivalentTo(Enumerable.Range(1, 5).Select(i => $"127.0.1.{i}")));
    }

    [Test]
    public async Task Dig_finds_nothing_to_complain_about(CancellationToken ct)
    {
        string good = await DigAsync($"{EmulatorFixture.Domain} A", ct);
        string missing = await DigAsync("nobody.example.com A", ct);
        string empty = await DigAsync($"{EmulatorFixture.Domain} AAAA", ct);

        Assert.Multiple(() =>
        {
            Assert.That(good, Does.Contain("status: NOERROR").And.Contain("flags: qr aa rd;").And.Contain("ANSWER: 5"));
            Assert.That(good, Does.Match(@"vpn\.example\.com\.\s+60\s+IN\s+A\s+127\.0\.1\.1"));
            Assert.That(missing, Does.Contain("status: NXDOMAIN").And.Match(@"example\.com\.\s+1800\s+IN\s+SOA\s+ada\.ns\.cloudflare\.com\. dns\.cloudflare\.com\. "));
            Assert.That(empty, Does.Contain("status: NOERROR").And.Contain("ANSWER: 0").And.Contain("SOA"));
            Assert.That(good + missing + empty, Does.Not.Contain("malformed").And.Not.Contain("Warning: Message parser"));
        });
    }

    [Test]
    public async Task Dig_gets_what_Cloudflare_answers_to_ANY_to_wildcards_and_to_those_who_want_signatures(CancellationToken ct)
    {
        await AddRecordAsync("A", "*.example.com", "198.51.100.7", ct);
        await AddRecordAsync("TXT", "note.example.com", "hello", ct);

        string any = await DigAsync($"{EmulatorFixture.Domain} ANY", ct);
        string anyMissing = await DigAsync("nobody.vpn.example.com ANY", ct);
        Assert.Multiple(async () =>
        {
            Assert.That(any, Does.Contain("ANSWER: 1").And.Match(@"vpn\.example\.com\.\s+3789\s+IN\s+HINFO\s+""RFC8482"" """""));
            Assert.That(anyMissing, Does.Contain("status: NXDOMAIN"));
            Assert.That(await DigAsync("+short any.thing.example.com A", ct), Is.EqualTo("198.51.100.7\n"));
            Assert.That(await DigAsync("any.thing.example.com AAAA", ct), Does.Contain("status: NOERROR").And.Contain("ANSWER: 0"));
            Assert.That(await DigAsync("note.example.com A", ct), Does.Contain("status: NOERROR").And.Contain("ANSWER: 0"), "a name that exists hides the wildcard");
            Assert.That(await DigAsync("below.note.example.com A", ct), Does.Contain("status: NXDOMAIN"), "and so it does for the names below");
            Assert.That(await DigAsync($"+dnssec {EmulatorFixture.Domain} A", ct), Does.Contain("flags: do; udp: 1232"));
            Assert.That(await DigAsync($"{EmulatorFixture.Domain} A", ct), Does.Contain("flags:; udp: 1232"));
        });
    }

    [Test]
    public async Task Dig_goes_to_tcp_when_it_must(CancellationToken ct)
    {
        for (int i = 6; i <= 60; i++)
        {
            await _fixture.ServiceDomain.AssignAsync($"127.0.1.{i}", new RecordOwner("c1", $"n{i}", 1), ct);
        }

        string output = await DigAsync($"+noedns {EmulatorFixture.Domain} A", ct);

        Assert.That(output, Does.Contain("Truncated, retrying in TCP mode").And.Contain("ANSWER: 60"));
    }

    private async Task AddRecordAsync(string type, string name, string content, CancellationToken ct)
    {
        using HttpClient http = _fixture.CreateHttpClient();
        using HttpResponseMessage answer = await http.PostAsJsonAsync(
            new Uri($"zones/{_fixture.Emulator.ZoneId}/dns_records", UriKind.Relative), new { type, name, content, ttl = 60 }, ct);
        Assert.That(answer.IsSuccessStatusCode, Is.True, await answer.Content.ReadAsStringAsync(ct));
    }

    private Task<string> DigAsync(string arguments, CancellationToken ct) =>
        ProgramRun.CheckAsync([Prerequisites.Program("dig"), .. $"@127.0.0.1 -p {_fixture.Emulator.DnsEndPoint.Port} +tries=3 +time=5 {arguments}"
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)]).WaitAsync(ct);
}
