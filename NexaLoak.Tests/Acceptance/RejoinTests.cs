using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The manual's procedure for rejoining a server, on servers whose firewall opens only the documented ports.</summary>
[Acceptance]
[FaultCampaign]
public sealed class RejoinTests
{
    [Test]
    public async Task A_removed_voter_rejoins_serves_and_votes_again()
    {
        await using World world = await World.StartAsync();
        foreach (string name in (string[])["n1", "n2", "n3"])
        {
            await (await world.ServerAsync(name)).RunAsync("apt install ufw; ufw allow 22/tcp; ufw --force enable");
        }

        await world.FollowAsync("reference/ports-and-files.md", "firewall");
        Uri link = await FirstFleet.SetUpAsync(world);
        Server n1 = await world.ServerAsync("n1"), n3 = await world.ServerAsync("n3");

        await world.FollowAsync("guides/servers.md", "rejoin");

        await FirstFleet.AssertServesAsync(world, link, FirstFleet.Servers);
        foreach (string command in (string[])["vpn set <(nexaloak vpn example)", "upgrade nexaloak_*.deb"])
        {
            Assert.That((await n3.TryAsync($"nexaloak {command}")).ErrorText, Does.Contain($"on a voter: n1 ({n1.Address})"));
        }

        // The root-side units have to notice requests in a data directory that was deleted under them.
        await n1.RunAsync("apt install nftables wireguard-tools wireguard-go");
        await n3.RunAsync("apt install nftables wireguard-tools wireguard-go");
        await n1.RunAsync("nexaloak mesh on");
        await n3.WaitAsync("ip -brief link | grep nexamesh");

        await n1.RunAsync($"echo {RealityKeyTests.Private} > /etc/nexaloak/reality.key");
        Assert.That(await world.FollowAsync("guides/vpn-config.md", "reality-key"), Does.Contain(RealityKeyTests.Public));

        Assert.That(await world.FollowAsync("guides/servers.md", "readmit"), Does.Contain("Voters: n1, n2, n3."));
        await FirstFleet.AssertServesAsync(world, link, FirstFleet.Servers);
    }
}
