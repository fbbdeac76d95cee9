using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Providers.Cloudflare;

/// <summary>A follower's stale token file would otherwise go unnoticed until the follower has to take over.</summary>
[Parallelizable]
public sealed class FollowerTokenTests
{
    [Test]
    public async Task A_follower_reports_its_stale_token_until_the_file_is_corrected()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles();
        var token = new CloudflareTokenFile(Path.Combine(files.Fleet, "n1", "cloudflare.token"));
        using var client = new CloudflareClient(new CloudflareOptions { BaseAddress = cloud.ApiBaseAddress, Token = token });
        var dns = new CloudflareSettings(cloud.ApiBaseAddress, "example.com", null, "vpn.example.com", TimeSpan.FromMinutes(1), null);
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        raft.Alter(status => status with { IsReady = true, Leader = new NodeId(2), SinceLeaderContact = TimeSpan.Zero });
        var report = new DnsAccessReport();
        var self = new NodeDescription("c1", "n1", dns.Domain, dns.Zone, files.Data, "", new Dictionary<NodeId, string>());
        var disk = new DataDisk(files.Data, () => long.MaxValue);
        var reader = new StatusReader(
            self, raft, log.State, new OwnSightings(), new VpnReporter(new VpnSettings(443)), disk, report,
            new ControllerRegistry(), new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance), [], TimeProvider.System);
        using var access = new DomainAccess(
            new CloudflareServiceDomains(client, dns), token, raft, log.State, report, TimeProvider.System,
            NullLogger<DomainAccess>.Instance);

        await access.CheckAsync(isFirstStart: false);
        await access.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => reader.Read().Trouble is not null, "the status reports the token");
        Assert.That(reader.Read().Verdict!.Doing, Does.Contain(token.Source));

        await File.WriteAllTextAsync(token.Source, cloud.Token);
        await Eventually.Holds(() => reader.Read().Trouble is null, "the report is withdrawn");
    }
}
