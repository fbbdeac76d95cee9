using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>An address is published only while the right server answers there.</summary>
[Acceptance]
[Nightly]
[Parallelizable]
public sealed class AddressIdentityTests
{
    private const string WebServer = """
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop.example.org -keyout key -out certificate
        systemd-run openssl s_server -accept 443 -www -key /root/key -cert /root/certificate
        """;

    [Test]
    public async Task Changed_IPv6_addresses_are_published_and_a_stranger_is_not()
    {
        await using World world = await World.StartAsync();
        Server[] servers = await Task.WhenAll(Enumerable.Range(1, 4).Select(number => world.ServerAsync($"n{number}")));
        (Server voter, Server exit) = (servers[0], servers[3]);
        await Task.WhenAll(voter.AddIpv6Async("2001:db8:1::1"), exit.AddIpv6Async("2001:db8:1::4"));
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        while (fleet.Servers.Count < servers.Length)
        {
            await fleet.GrowAsync();
        }

        await world.WaitForIpv6Async("2001:db8:1::1", "2001:db8:1::4");

        // The voter and the exit node verify each other.
        await exit.RunAsync("ip address add 2001:db8:1::44/64 dev eth0 nodad; ip address delete 2001:db8:1::4/64 dev eth0");
        await world.WaitForIpv6Async("2001:db8:1::1", "2001:db8:1::44");
        await voter.RunAsync("ip address add 2001:db8:1::11/64 dev eth0 nodad; ip address delete 2001:db8:1::1/64 dev eth0");
        await world.WaitForIpv6Async("2001:db8:1::11", "2001:db8:1::44");
        await exit.WaitAsync("! ss -Hltn 'sport = 7401' | grep .");

        // n2 keeps serving without its node, for longer than it takes to find the stranger.
        await servers[1].RunAsync("systemctl stop nexaloak");
        Server stranger = await world.ServerAsync("n9");
        await stranger.RunAsync($"{WebServer}\nip address add {exit.Address}/32 dev eth0");
        await exit.CutPowerAsync();
        await Task.WhenAll(servers[..3].Select(server => server.RunAsync("ip neighbour flush all")));

        await voter.WaitForStatusAsync("Another machine answers at the address of n4");
        await fleet.AssertServesAsync(servers[..3]);

        await exit.MoveAsync(fleet.NextAddress());
        await Task.WhenAll(exit.BootAsync(), servers[1].RunAsync("systemctl start nexaloak"));
        await fleet.AssertServesAsync(servers);
    }
}
