using System.Diagnostics;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Servers whose VPN port answers, but that do not serve their users. Each fault is made on a follower.</summary>
[FaultCampaign]
public sealed class HealthCheckTests : FleetFixture
{
    private const string EnginePid = "ss -Hltnp 'sport = :443' | grep -o 'pid=[0-9]*' | cut -d= -f2 | sed -n 1p";

    private int _faults;

    [OneTimeSetUp]
    public Task InstallFirewall() =>
        Task.WhenAll(FirstFleet.Servers.Select(async name => await (await World.ServerAsync(name)).RunAsync("apt-get install nftables")));

    [TestCase("ip daddr 11.0.0.80", "egress")]
    [TestCase("udp dport 53", "DNS")]
    public async Task A_server_that_cannot_reach_the_internet_leaves_DNS_within_30_seconds(string traffic, string stage)
    {
        (Server leader, Server broken) = await ChooseAsync();
        await WithDroppedAsync(broken, traffic, async () =>
        {
            var elapsed = Stopwatch.StartNew();
            await World.WaitForDnsAsync([.. FirstFleet.Servers.Except([broken.Name])]);
            World.Report($"{stage}: {broken.Name} left DNS after {elapsed.Elapsed.TotalSeconds:0.0} s");
            Assert.That(elapsed.Elapsed, Is.LessThan(TimeSpan.FromSeconds(30)));
            await leader.WaitForStatusAsync($"{broken.Name} fails the {stage} check");
        });
        await AssertServesAsync(Subscription, broken);
    }

    [Test]
    public async Task A_hung_engine_is_restarted()
    {
        (_, Server hung) = await ChooseAsync();
        string pid = (await hung.RunAsync(EnginePid)).Trim();
        await hung.RunAsync($"kill -STOP {pid}");

        await hung.WaitAsync($"test ! -e /proc/{pid}");
        await AssertServesAsync(Subscription, hung);
    }

    [Test]
    public async Task A_voter_that_the_leader_cannot_send_to_leaves_DNS_after_a_user_change()
    {
        (Server leader, Server lagging) = await ChooseAsync();
        Uri subscription = Subscription;
        await WithDroppedAsync(leader, $"ip daddr {lagging.Address} tcp dport 7400", async () =>
        {
            subscription = FirstFleet.SubscriptionIn(await leader.RunAsync("nexaloak users add dora"));
            await World.WaitForDnsAsync([.. FirstFleet.Servers.Except([lagging.Name])]);
            await leader.WaitForStatusAsync("has not confirmed the latest user change");
        });
        await AssertServesAsync(subscription, lagging);
    }

    private static async Task WithDroppedAsync(Server server, string traffic, Func<Task> test)
    {
        await server.RunAsync(
            $"nft 'add table inet fault; add chain inet fault out {{ type filter hook output priority 0; }}; "
                + $"add rule inet fault out {traffic} drop'"
        );
        try
        {
            await test();
        }
        finally
        {
            await server.RunAsync("nft delete table inet fault");
        }
    }

    private async Task AssertServesAsync(Uri subscription, Server server)
    {
        await World.WaitForDnsAsync(FirstFleet.Servers);
        using VpnClient client = await VpnClient.SubscribeAsync(World, subscription, server.Address);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
    }

    // The followers take turns, because each further fault doubles a server's recovery time.
    private async Task<(Server Leader, Server Follower)> ChooseAsync()
    {
        await N1.WaitForStatusAsync("3 of 3 servers");
        string leader = (string)JsonNode.Parse(await N1.RunAsync("nexaloak status --json"))!["leader"]!;
        return (await World.ServerAsync(leader), await World.ServerAsync(FirstFleet.Servers.Except([leader]).ElementAt(_faults++ % 2)));
    }
}
