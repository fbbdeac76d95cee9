using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet from <c>nexaloak up</c> prepares for a censor, with an observer and an entry server.</summary>
[Acceptance]
[FaultCampaign]
public sealed class CensoredFleetTests
{
    [Test]
    public async Task An_old_link_works_through_an_entry_server_that_loses_an_exit_and_reboots()
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        (_, Uri subscription) = await fleet.FollowManualAsync();
        await AddObserverAsync(fleet);

        Server entry = await world.ServerAsync("n4");
        await entry.InstallAsync("haproxy");
        string token = await fleet.Workstation.RunAsync("nexaloak join-token --name tehran --entry");
        await entry.RunAsync($"nexaloak join {token.Trim()} --country ir");
        await world.WaitForDnsAsync("n1", "n2", "n3", "n4");
        using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, entry.Address);

        string exit = await client.LoadPageAsync();
        await fleet.Servers.Single(server => server.Address == exit).CutPowerAsync();
        string[] others = [.. fleet.Servers.Select(server => server.Address).Except([exit])];
        Assert.That(await client.LoadPageAsync(), Is.AnyOf(others));

        await entry.RebootAsync();
        Assert.That(await client.LoadPageAsync(), Is.AnyOf(others));
        Assert.That(await entry.RunAsync("grep -rl vless /var/lib/nexaloak /etc/nexaloak /run/nexaloak || true"), Is.Empty);
    }

    private static async Task AddObserverAsync(UpFleet fleet)
    {
        await Task.WhenAll(fleet.Servers.Select(server => server.RunAsync("echo 127.0.0.1 api.globalping.io >>/etc/hosts")));
        Assert.That(await fleet.Workstation.RunAsync("nexaloak status"), Does.Contain("Advice (observer)"));
        Assert.That(await fleet.Workstation.RunAsync($"{fleet.Command} --observe IR"), Does.Contain("Globalping now tests the servers"));
        Assert.That(await fleet.Workstation.RunAsync("nexaloak ban observers"), Does.Contain("globalping"));
    }
}
