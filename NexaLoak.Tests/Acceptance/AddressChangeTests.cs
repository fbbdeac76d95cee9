using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The host gives servers new addresses.</summary>
[Acceptance]
[Parallelizable(ParallelScope.All)]
public sealed class AddressChangeTests
{
    [Test]
    public async Task The_only_server_moves_and_users_and_the_operator_follow()
    {
        Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        Server server = fleet.Servers[0];

        await fleet.MoveAsync(server);

        await fleet.AssertProfileAsync();
        Assert.That(await server.RunAsync("nexaloak doctor"), Does.Match($"(?m)^ok +address .*{server.Address}"));
        Assert.That(await server.RunAsync("ls /etc/nexaloak"), Does.Not.Contain("token"));
        Assert.That(await fleet.UpAsync("", server), Does.Contain("Voters: n1."));
    }

    [Test]
    [Nightly]
    public async Task Each_server_of_a_growing_fleet_moves_and_three_then_survive_the_loss_of_the_leader()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await fleet.MoveAsync(fleet.Servers[0]);
        Server stranger = await world.ServerAsync("n9");
        await stranger.MoveAsync("203.0.113.1");
        await stranger.BootAsync();
        foreach (string roles in (string[])["Voters: n1. Standby: n2.", "Voters: n1, n2, n3."])
        {
            Assert.That(await fleet.GrowAsync(), Does.Contain(roles));
            foreach (Server server in fleet.Servers)
            {
                await fleet.MoveAsync(server);
            }

            await fleet.AssertProfileAsync();
        }

        string leader = (await fleet.Workstation.RunAsync("nexaloak status --json | jq -r .leader")).Trim();
        Server lost = await world.ServerAsync(leader);
        await lost.CutPowerAsync();
        Server[] survivors = [.. fleet.Servers.Except([lost])];
        await fleet.AssertServesAsync(survivors);
        await fleet.AddUserAsync("bob", survivors[0]);

        await lost.BootAsync();
        await fleet.GrowAsync();
        await fleet.MoveAsync(fleet.Servers[^1]);
        string logins = await stranger.RunAsync("journalctl --unit=ssh --output=cat | grep Accepted");
        Assert.That(logins, Does.Not.Contain(fleet.Workstation.Address));
    }

    [Test]
    [Nightly]
    public async Task One_run_of_up_repairs_three_voters_that_moved_at_once()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await fleet.GrowAsync();
        await fleet.GrowAsync();
        await Task.WhenAll(fleet.Servers.Select(server => server.MoveAsync(fleet.NextAddress())));
        await Task.WhenAll(fleet.Servers.Select(server => server.BootAsync()));

        Assert.That(await fleet.UpAsync("", fleet.Servers), Does.Contain("has the SSH host key of n3").And.Contain("Voters: n1, n2, n3."));

        await fleet.AssertServesAsync(fleet.Servers);
        await fleet.AssertProfileAsync();
    }

    [Test]
    [Nightly]
    public async Task A_server_behind_NAT_is_told_its_new_address()
    {
        const string PrivateAddress = "10.0.0.5";
        Prerequisites.Program("/usr/sbin/nft");
        string xray = Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        Server server = await world.ServerAsync("n1");
        await server.MoveAsync(server.Address, PrivateAddress);
        await server.BootAsync();
        await Task.WhenAll(server.InstallAsync(), server.CopyAsync(xray, "xray"));
        string printed = await server.RunAsync($"nexaloak up localhost {UpFleet.Options} --engine xray --address {server.Address}");
        await world.FollowAsync("guides/backup-and-restore.md", "recovery-saved");

        await server.MoveAsync("203.0.113.11", PrivateAddress);
        await server.BootAsync();
        await server.WaitForStatusAsync("nexaloak servers address set");
        Assert.That((await server.TryAsync("nexaloak doctor")).Text, Does.Match("(?m)^wrong +address .*nexaloak servers address set n1="));
        await world.FollowAsync("guides/servers.md", "new-address");

        await FirstFleet.AssertServesAsync(world, FirstFleet.SubscriptionIn(printed), "n1");
        await server.RunAsync("nexaloak doctor");
    }
}
