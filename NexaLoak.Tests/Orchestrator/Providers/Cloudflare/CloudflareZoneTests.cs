using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.Demo.Emulators;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Providers.Cloudflare;

/// <summary>Which zone a name lies in, when Cloudflare has several that could be meant.</summary>
[TestFixture]
[CancelAfter(60_000)]
public sealed class CloudflareZoneTests
{
    private const string Zone = EmulatorFixture.ZoneName;

    private static readonly RecordOwner Owner = new("c1", "n1", 7);

    [TestCase("active", "pending", "moved")]
    [TestCase("pending")]
    public async Task The_active_zone_counts_and_else_the_only_one(string status, params string[] others)
    {
        await using var fixture = await StartAsync(status, others);
        await fixture.ServiceDomain.AssignAsync("192.0.2.1", Owner, CancellationToken.None);
        Assert.That(fixture.Emulator.Records, Has.Length.EqualTo(1), "the name server's zone has the record");
    }

    [TestCase("pending", "moved")]
    [TestCase("active", "active")]
    public async Task Between_equals_the_operator_chooses_by_the_ids_that_the_message_lists(string status, string other)
    {
        await using var fixture = await StartAsync(status, other);
        Assert.That(
            async () => await fixture.ServiceDomain.ListAsync(CancellationToken.None),
            Throws.TypeOf<DnsException>().With.Property("Failure").EqualTo(DnsFailure.NotFound)
                .And.Message.Contains($"{fixture.Emulator.ZoneId} ({status})").And.Message.Contains($"({other})").And.Message.Contains("dns.zoneId"));

        var chosen = new CloudflareServiceDomains(fixture.Client, Settings(fixture, fixture.Emulator.ZoneId));
        await chosen.Main.AssignAsync("192.0.2.1", Owner, CancellationToken.None);
        Assert.That(fixture.Emulator.Records, Has.Length.EqualTo(1));
    }

    [Test]
    public async Task A_name_elsewhere_is_found_in_its_own_zone()
    {
        await using var fixture = await EmulatorFixture.StartAsync(options => options with
        {
            MoreZones = [new AdditionalZone("example.org", "active"), new AdditionalZone("old.example.org", "active")],
        });
        IServiceDomain old = new CloudflareServiceDomains(fixture.Client, Settings(fixture, id: null)).Find("vpn.old.example.org");
        await old.AssignAsync("192.0.2.1", Owner, CancellationToken.None);
        Assert.That((await old.ListAsync(CancellationToken.None)).Single().Owner, Is.EqualTo(Owner));
        Assert.That(fixture.Emulator.Records, Is.Empty);

        IServiceDomain lost = new CloudflareServiceDomains(fixture.Client, Settings(fixture, id: null)).Find("vpn.example.net");
        Assert.That(async () => await lost.ListAsync(CancellationToken.None), Throws.TypeOf<DnsException>().With.Message.Contains(
            "no zone of vpn.example.net").And.Message.Contains("'nexaloak dns remove vpn.example.net --leave-records'"));
    }

    private static CloudflareSettings Settings(EmulatorFixture fixture, string? id) =>
        new(fixture.Emulator.ApiBaseAddress, Zone, id, EmulatorFixture.Domain, TimeSpan.FromSeconds(60), fixture.TokenFile);

    private static Task<EmulatorFixture> StartAsync(string status, params string[] others) => EmulatorFixture.StartAsync(options => options with
    {
        ZoneStatus = status,
        MoreZones = [.. others.Select(other => new AdditionalZone(Zone, other))],
    });
}
