using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet of two loses each of its servers in turn.</summary>
[Acceptance]
[Parallelizable(ParallelScope.All)]
public sealed class TwoServerTests
{
    [Test]
    public async Task The_standby_takes_over_the_old_voter_returns_and_up_adds_a_third()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        Assert.That(await fleet.GrowAsync(), Does.Contain("Voters: n1. Standby: n2.").And.Contain("nexaloak node takeover"));
        (Server workstation, Server n1, Server n2) = (fleet.Workstation, fleet.Servers[0], fleet.Servers[1]);

        await n2.CutPowerAsync();
        await fleet.AssertServesAsync(n1);
        Uri before = await fleet.AddUserAsync("before", n1);
        await n2.BootAsync();
        await FirstFleet.AssertServesAsync(world, before, "n1", "n2");

        await n1.CutPowerAsync();
        await workstation.WaitForStatusAsync("nexaloak node takeover");
        await workstation.RunAsync("nexaloak takeover");
        await FirstFleet.AssertServesAsync(world, before, "n2");
        Uri after = await fleet.AddUserAsync("after", n2);
        Assert.That(await fleet.UpAsync("", n2), Does.Contain("Voters: n2.").And.Not.Contain("Standby"));

        await n1.BootAsync();
        await Eventually.UntilAsync(
            async () =>
            {
                Assert.That(await world.ResolveAsync(), Does.Contain(n2.Address), "the old voter must leave DNS alone");
                return await n2.RunAsync("""nexaloak status --json | jq -r '.servers[] | select(.id == "n1").role'""");
            },
            role => role.Trim() == "standby",
            "n1 is the standby"
        );
        await FirstFleet.AssertServesAsync(world, after, "n1", "n2");

        Assert.That(await fleet.GrowAsync(), Does.Contain("Voters: n1, n2, n3."));
        await fleet.AssertServesAsync(fleet.Servers);
    }

    [Test]
    [Nightly]
    public async Task The_advice_on_the_workstation_repairs_a_voter_behind_NAT_and_a_standby_that_moved_without_its_voter()
    {
        Prerequisites.Program("/usr/sbin/nft");
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await fleet.GrowAsync();
        (Server workstation, Server n1, Server n2) = (fleet.Workstation, fleet.Servers[0], fleet.Servers[1]);

        await n1.MoveAsync(fleet.NextAddress(), "10.0.0.5");
        await n1.BootAsync();
        await workstation.WaitForStatusAsync("nexaloak servers address set n1=ADDRESS");
        Assert.That((await workstation.TryAsync("nexaloak status")).AllText, Does.Not.Contain("reports an error"));
        ProgramResult mistyped = await workstation.TryAsync($"nexaloak address set n1={fleet.NextAddress()}");
        Assert.That(mistyped.ErrorText, Does.Contain("n1 could not be verified"));
        await workstation.RunAsync($"nexaloak address set n1={n1.Address}");
        await fleet.AssertServesAsync(n1, n2);

        await n1.CutPowerAsync();
        await n2.MoveAsync(fleet.NextAddress());
        await n2.BootAsync();
        ProgramResult up = await workstation.TryAsync($"nexaloak up root@{n2.Address} --domain {World.Domain}");
        Assert.That(up.ErrorText, Does.Contain("nexaloak node takeover"));
        await workstation.RunAsync("nexaloak takeover");
        await fleet.AssertServesAsync(n2);
    }
}
