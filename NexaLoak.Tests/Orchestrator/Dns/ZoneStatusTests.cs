using System.Collections.Immutable;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;
using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.Demo.Emulators;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>What operators learn about the zone: its status, and the limits of a CDN name in it.</summary>
public sealed class ZoneStatusTests
{
    private static readonly NodeDescription Self = new(
        "c1",
        "n1",
        EmulatorFixture.Domain,
        EmulatorFixture.ZoneName,
        "",
        "",
        new Dictionary<NodeId, string>()
    );

    [Test]
    public async Task An_inactive_zone_needs_the_operator_until_it_is_active()
    {
        await using EmulatorFixture cloud = await EmulatorFixture.StartAsync(options => options with { ZoneStatus = "pending" });
        using var sink = new LogSink();
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        var raft = new FakeRaft(log);
        raft.Lead(1);
        var proposer = new FleetProposer(raft, time);
        await using var running = RunningWork.Start(
            new ZoneStatusController(raft, log.State, proposer, Zones(cloud), Self, time, sink.CreateLogger<ZoneStatusController>())
        );

        await Eventually.Holds(() => Alerts().Length > 0, "the zone is reported");
        Assert.That(Alerts(), Does.StartWith("The DNS zone example.com is pending. Set Cloudflare's name servers (ada.ns.cloudflare.com,"));

        ActiveFault outage = cloud.Emulator.Faults.Add(new FaultRule { Kind = FaultKind.ServerError, Count = null });
        await UntilAsync(() => sink.Warnings.Any(), "the outage is logged");
        Assert.That(Alerts(), Does.Contain("is pending"), "an outage does not resolve it");
        cloud.Emulator.Faults.Remove(outage.Id);

        foreach ((string status, string remedy) in new[] { ("moved", "Restore Cloudflare's name servers"), ("deactivated", "reactivate") })
        {
            cloud.Emulator.Zone.Status = status;
            await UntilAsync(() => Alerts().Contains($"is {status}", StringComparison.Ordinal), "the change is reported");
            Assert.That(Alerts(), Does.Contain(remedy));
        }

        cloud.Emulator.Zone.Status = EmulatedZone.Active;
        await UntilAsync(() => Alerts().Length == 0, "the alert is resolved");

        Task UntilAsync(Func<bool> condition, string expectation) =>
            time.AdvanceUntilAsync(
                () =>
                {
                    time.Advance(TimeSpan.FromSeconds(10));
                    return condition();
                },
                expectation
            );

        string Alerts()
        {
            var view = new NodeView
            {
                Name = "n1",
                Members = ImmutableSortedDictionary<ulong, string>.Empty,
                NowUnixMs = 0,
            };
            IEnumerable<string> texts = Alarms.Of(log.State.View.Fleet, view).Select(alarm => alarm.Text);
            return string.Concat(texts.Where(text => text.Contains("zone", StringComparison.Ordinal)));
        }
    }

    [TestCase("active", nameof(FindingState.Ok), "can read")]
    [TestCase("pending", nameof(FindingState.Wrong), "is pending, so users may not see its records. Set")]
    public async Task Doctor_reads_the_status_of_the_zone(string status, string state, string text)
    {
        await using EmulatorFixture cloud = await EmulatorFixture.StartAsync(options => options with { ZoneStatus = status });
        using var files = new FleetFiles(plan => Alone.Reaching(cloud.Emulator, plan));
        var patient = new Patient(NodeConfigurationReader.Read(files.Config), Votes: true, IsRunning: false);

        Finding finding = await new DomainCheck(new ManualTimeProvider()).LookAsync(patient, default);

        Assert.That(finding.State.ToString(), Is.EqualTo(state), finding.Text);
        Assert.That(finding.Text, Does.Contain(text));
    }

    [TestCase("cdn.example.com", null)]
    [TestCase("cdn.vpn.example.com", "covers only one level below example.com")]
    [TestCase("cdn.example.co.uk", null)]
    [TestCase("a.b.example.co.uk", "covers only one level below example.co.uk")]
    [TestCase("cdn.example.net", "no zone of cdn.example.net")]
    public async Task A_CDN_name_gets_a_warning_about_the_terms_and_about_its_certificate(string name, string? second)
    {
        await using EmulatorFixture cloud = await EmulatorFixture.StartAsync(options =>
            options with
            {
                MoreZones = [new AdditionalZone("example.co.uk", "active")],
            }
        );

        IReadOnlyList<string> warnings = await new CdnWarnings(Zones(cloud), Self).ForAsync(name, default);

        Assert.That(warnings[0], Does.Contain("terms forbid VPN"));
        Assert.That(warnings.ElementAtOrDefault(1), second is null ? Is.Null : Does.Contain(second));
    }

    [TestCase("cdn.example.com", null)]
    [TestCase("www.example.com", "already points to 198.51.100.7")]
    [TestCase("cdn.exmaple.com", "Check the spelling")]
    public async Task A_CDN_name_must_be_unused_and_in_a_zone_of_the_account(string name, string? refusal)
    {
        await using EmulatorFixture cloud = await EmulatorFixture.StartAsync();
        using var record = new StringContent("""{"type":"A","name":"www","content":"198.51.100.7"}""");
        using var http = new HttpClient { BaseAddress = cloud.Emulator.ApiBaseAddress };
        http.DefaultRequestHeaders.Authorization = new("Bearer", cloud.Emulator.Token);
        record.Headers.ContentType = new("application/json");
        using HttpResponseMessage created = await http.PostAsync($"zones/{cloud.Emulator.Zone.Id}/dns_records", record);
        created.EnsureSuccessStatusCode();

        await Assert.ThatAsync(
            () => new NewNameCheck(Zones(cloud)).RequireAsync(new FakeLog().State.View.Fleet, name, default),
            refusal is null ? Is.Null : Throws.TypeOf<OperatorException>().With.Message.Contains(refusal)
        );
    }

    private static CloudflareServiceDomains Zones(EmulatorFixture cloud) =>
        new(
            cloud.Client,
            new CloudflareSettings(cloud.Emulator.ApiBaseAddress, Self.Zone, null, Self.Domain, TimeSpan.FromMinutes(1), null)
        );
}
