using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A name that leads to the servers through Cloudflare.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class CdnTests
{
    private const string Name = "cdn.example.com";
    private static readonly ClientServer Direct = new() { Title = "", Location = "DE n1", Protocol = "vless", Host = "10.0.0.1", Port = 443, Id = "a", Security = "tls", ServerName = "vpn.example.com" };

    [TestCase(true, "DE n1, DE n1 WS, CDN WS")]
    [TestCase(false, "CDN WS, DE n1, DE n1 WS")]
    public void Whoever_reaches_no_server_goes_through_it_first(bool reaches, string expected)
    {
        ClientServer[] ways = [Direct, Direct with { Network = "ws", Path = "/way" }];
        OrderedServer[] servers = [new(new FleetNode { Name = "n1", RaftId = 1, Address = "10.0.0.1", ServicePort = 443, ApiAddress = "", RegisteredUnixMs = 0 }, reaches ? ReachClass.Ok : ReachClass.Dark, [])];
        IReadOnlyList<ClientServer> all = CdnWays.Add(ways, servers.Select(server => server.Obstacle), Name);

        Assert.That(string.Join(", ", all.Select(entry => Locations.TitleOf(entry, "anna"))), Is.EqualTo(expected));
        Assert.That(all.Single(way => way.Host == Name), Is.EqualTo(ways[1] with { Location = "CDN", Host = Name, ServerName = Name, RequestHost = Name }));
        Assert.That(CdnWays.Add(ways, servers.Select(server => server.Obstacle), ""), Is.EqualTo(ways));
    }

    [Test]
    public void A_banned_server_stays_behind_it()
    {
        var fleet = new BannedFleet();
        fleet.State.Send(new Command { SettleBan = new SettleBan { Name = "n2", IsBanned = true } });
        fleet.State.Send(new Command { ProxyName = new ProxyName { Name = Name } });
        Assert.That(Shown(Name), Does.Contain("n2"));
        Assert.That(Shown("vpn.example.com"), Does.Not.Contain("n2"));

        string[] Shown(string name) =>
            [.. DomainPlanner.Plan(fleet.Fleet, new DomainContent("c1", 60, []), new PlanContext("c1", name, 1, [], FleetBuilder.Time)).Changes.Select(change => change.Subject.Node)];
    }

    [Test]
    [Long]
    public async Task Its_records_are_proxied_and_go_when_it_is_retired()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        int port = Alone.FreePort();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = port });
        using var service = new TcpListener(IPAddress.Loopback, port);
        service.Start();
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();

        ProgramResult added = await ProgramRun.RunAsync("dns", "cdn", Name, "--config", files.Config);
        Assert.That(added.ExitCode, Is.Zero);
        Assert.That(added.Output, Has.One.StartsWith("Warning: Cloudflare's terms forbid VPN"));
        Assert.That(added.Output, Has.One.StartsWith("Warning: No inbound of the VPN config can use this name"));
        await Eventually.Holds(() => cloud.Records.Any(record => record is { Name: Name, Proxied: true }), "Cloudflare passes requests on to the server");
        Assert.That((await ProgramRun.RunAsync("dns", "cdn", "other.example.com", "--config", files.Config)).Errors,
            Has.Some.Contains($"{Name} is already the CDN name"));
        (await ProgramRun.RunAsync("dns", "retire", Name, "--config", files.Config)).Require();
        await Eventually.Holds(() => cloud.Records.All(record => record.Name != Name), "its records are deleted");
        Assert.That(cloud.Records.Any(record => record.Proxied), Is.False);
    }
}
