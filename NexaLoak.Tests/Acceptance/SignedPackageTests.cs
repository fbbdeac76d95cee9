using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The manual's steps for signed upgrades, under systemd.</summary>
[Acceptance]
[FaultCampaign]
public sealed class SignedPackageTests
{
    private const string Page = "guides/upgrades.md";

    [Test]
    public async Task A_server_with_a_key_refuses_an_unsigned_package_and_installs_a_signed_one()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        string version = await n1.InstalledVersionAsync();
        await n1.RunAsync($"mv {await n1.RepackAsync("0.2.0")} nexaloak_0.2.0_amd64.deb");
        await world.FollowAsync(Page, "signing-key", ("-f upgrade-key", "-N '' -f upgrade-key"));

        await world.FollowAsync(Page, "upgrade");
        await n1.WaitForStatusAsync("The package is not signed");
        Assert.That(await n1.RunAsync("nexaloak upgrade"), Does.Contain("package-signature sign KEY FILE.deb"));
        Assert.That(await n1.InstalledVersionAsync(), Is.EqualTo(version));
        Assert.That((await n1.TryAsync("runuser -u nexaloak -- rm -f /etc/nexaloak-upgrade.pub")).ExitCode, Is.Not.Zero);

        await world.FollowAsync(Page, "sign");
        await world.FollowAsync(Page, "upgrade");
        await n1.WaitForStatusAsync("All servers run version 0.2.0");
        Assert.That(await n1.InstalledVersionAsync(), Is.EqualTo("0.2.0"));
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));

        // Provisioning installs the same file with apt.
        await n1.RunAsync("apt-get install --reinstall ./nexaloak_0.2.0_amd64.deb");
    }
}
