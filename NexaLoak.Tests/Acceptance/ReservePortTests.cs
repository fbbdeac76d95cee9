using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The reserves behind a firewall, and at a server's second address.</summary>
[Acceptance]
[Nightly]
[Parallelizable(ParallelScope.All)]
public sealed class ReservePortTests
{
    [Test]
    public async Task Up_names_a_closed_reserve_and_Hysteria2_works_at_a_second_address()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        Server server = fleet.Servers[0];
        Assert.That(await fleet.UpAsync("", server), Does.Not.Contain("can't reach"));

        await fleet.Workstation.RunAsync("ip rule add ipproto 17 dport 2087 prohibit");
        Assert.That(await fleet.UpAsync("", server), Does.Contain("can't reach the reserves of n1 on 2087/udp."));

        string second = fleet.NextAddress();
        await server.RunAsync($"ip address add {second}/24 dev eth0; nexaloak address set n1={second}");
        await Eventually.UntilAsync(() => world.ResolveAsync(), found => found.SequenceEqual([second]), $"DNS has {second}");
        await server.WaitAsync($"ss -Hlun | grep -F {second}:2087");
        await Eventually.UntilAsync(
            () => VpnClient.FetchLinksAsync(world, fleet.Subscription),
            links => links.Contains("hysteria2://", StringComparison.Ordinal),
            "the subscription has Hysteria2"
        );
        await using Phone phone = await Phone.StartAsync(new PhoneOptions(await world.AddCarrierAsync(), App.Xray, fleet.Subscription));
        phone.Line.Firewall.Drop(flow => flow.IsTcp || $"{flow.Remote.Address}" == server.Address);
        Assert.That(await phone.LoadPageAsync(), Is.EqualTo(server.Address));
        await server.WaitForStatusAsync("All well");
    }

    [Test]
    public async Task A_standby_without_its_voter_serves_after_a_reboot_has_removed_its_second_address()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await fleet.GrowAsync();
        (Server voter, Server standby, string second) = (fleet.Servers[0], fleet.Servers[1], fleet.NextAddress());
        using VpnClient client = await VpnClient.SubscribeAsync(world, fleet.Subscription, standby.Address);
        await standby.RunAsync($"ip address add {second}/24 dev eth0");
        await voter.RunAsync($"nexaloak address set n2={second}");
        await standby.WaitAsync($"ss -Hlun | grep -F {second}:2087; test ! -e /var/lib/nexaloak/vpn-last.json");

        await voter.CutPowerAsync();
        await standby.RebootAsync();

        Assert.That(await client.LoadPageAsync(), Is.EqualTo(standby.Address));
    }
}
