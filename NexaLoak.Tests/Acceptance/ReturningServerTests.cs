using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Members come back that cannot do so by themselves.</summary>
[Acceptance]
[Nightly]
public sealed class ReturningServerTests
{
    [Test]
    public async Task Up_reinstalls_a_removed_package()
    {
        await using World world = await World.StartAsync();
        SmallFleet fleet = await SmallFleet.CreateAsync(world);
        await ReinstallOnlyServerAsync(fleet);
    }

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
}
