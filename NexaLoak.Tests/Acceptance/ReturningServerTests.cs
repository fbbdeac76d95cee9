using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Members come back that cannot do so by themselves.</summary>
[Acceptance]
[Nightly]
public sealed class ReturningServerTests
{
    [Test]
    public async Task Up_reinstalls_a_removed_package_and_a_voter_behind_NAT_learns_of_a_swap_that_it_missed()
    {
        Prerequisites.Program("/usr/sbin/nft");
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await ReinstallOnlyServerAsync(fleet);

        foreach (string name in (string[])["n2", "n3"])
        {
            Server server = await world.ServerAsync(name);
            await server.MoveAsync(server.Address, PrivateAddressOf(server));
            await server.BootAsync();
            await fleet.GrowAsync();
        }

        await SwapWhileOffAsync(world, fleet);

        Server last = fleet.Servers[^1];
        await last.RunAsync("apt-get remove nexaloak");
        await fleet.AssertServesAsync(fleet.Servers[..^1]);
        Assert.That(await fleet.UpAsync("", fleet.Servers), Does.Contain("Voters: n1, n2, n3."));
        await fleet.AssertServesAsync(fleet.Servers);
    }

    private static string PrivateAddressOf(Server server) => $"10.0.0.{server.Name[1..]}";

    private static async Task ReinstallOnlyServerAsync(SmallFleet fleet)
    {
        (Server workstation, Server n1) = (fleet.Workstation, fleet.Servers[0]);
        string up = $"nexaloak up root@{n1.Address} --domain {World.Domain}";
        await n1.RunAsync("apt-get remove nexaloak");
        Assert.That(await workstation.RunAsync($"{up} --dry-run"), Does.Match("n1 .*: install nexaloak .*; start its node"));

        ProgramResult downgrade = await workstation.TryAsync($"{up} --package {await workstation.RepackAsync("0.0.1")}");
        Assert.That(downgrade.ErrorText, Does.Contain("0.0.1 is older").And.Contain("--package"));

        await fleet.UpAsync("", n1);
        await fleet.AssertServesAsync(n1);
        await n1.RunAsync("systemctl is-enabled nexaloak");
    }

    private static async Task SwapWhileOffAsync(World world, SmallFleet fleet)
    {
        (Server n1, Server n2, Server n3) = (fleet.Servers[0], fleet.Servers[1], fleet.Servers[2]);
        (string first, string second) = (n2.Address, n3.Address);
        await n3.MoveAsync(first, PrivateAddressOf(n3));
        await n2.MoveAsync(second, PrivateAddressOf(n2));
        await n2.BootAsync();
        await n2.WaitAsync("nexaloak status --json | jq -e .node");

        // The two have swapped their public addresses, and n1 alone is no quorum.
        await n1.RunAsync($"nexaloak address set n2={n2.Address} n3={n3.Address}");
        await fleet.AssertServesAsync(n1, n2);

        await n3.BootAsync();
        await fleet.AssertServesAsync(fleet.Servers);
        await n1.WaitForStatusAsync("All well");

        world.Report("n3 counts toward the quorum");
        await n1.CutPowerAsync();
        await fleet.AssertServesAsync(n2, n3);
        await n1.BootAsync();
        await fleet.AssertServesAsync(fleet.Servers);
    }
}
