using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A server that was installed from a file, of which apt keeps no copy, survives a broken upgrade.</summary>
[Acceptance]
public sealed class FirstUpgradeTests
{
    [Test]
    public async Task It_rolls_back_even_across_a_power_cut()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        string version = await n1.InstalledVersionAsync();

        await StartBrokenUpgradeAsync(n1);
        await n1.WaitAsync("grep 'status installed nexaloak.* 9.1' /var/log/dpkg.log");
        await n1.CutPowerAsync();
        await n1.BootAsync();

        await n1.WaitForStatusAsync($"{version} is installed again");
        Assert.That(await n1.InstalledVersionAsync(), Is.EqualTo(version));
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    [Test]
    public async Task It_rolls_back_under_the_released_script_and_a_working_package_then_stays()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await ReleasedPackaging.InstallAsync(n1, ReleasedPackaging.WithoutDataPlane, "v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);

        await StartBrokenUpgradeAsync(n1);
        await n1.WaitForStatusAsync($"rolls back to {ReleasedPackaging.Version}");
        Assert.That(await n1.InstalledVersionAsync(), Is.EqualTo(ReleasedPackaging.Version));
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));

        await n1.RunAsync($"nexaloak upgrade {await n1.RepackAsync("9.2")}");
        await n1.WaitAsync("grep -x 'ok 9.2' /var/lib/nexaloak/upgrade/outcome; test ! -e /var/cache/nexaloak/pending");
        Assert.That(await n1.InstalledVersionAsync(), Is.EqualTo("9.2"));
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    private static async Task StartBrokenUpgradeAsync(Server server)
    {
        await server.WriteAsync(
            "/etc/systemd/system/nexaloak-upgrade.service.d/quick.conf", "[Service]\nEnvironment=NEXALOAK_PATIENCE=15 NEXALOAK_STEADY=3\n");
        await server.RunAsync($"systemctl daemon-reload; nexaloak upgrade {await server.RepackAsync("9.1", "/bin/false")}");
    }
}
