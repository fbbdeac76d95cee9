using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The Debian package from installation to purge, in a fleet of three voters and an exit.</summary>
[Acceptance]
public sealed class PackageLifecycleTests
{
    private const string Leftovers = "find / -xdev -name '*nexaloak*' -not -path '/root/*' -not -path '/var/lib/dpkg/*' -prune | sort";

    private static readonly string[] Servers = [.. FirstFleet.Servers, "n4"];

    [Test]
    public async Task Installing_starts_nothing_without_a_configuration()
    {
        await using World world = await World.StartAsync();
        Server server = await world.ServerAsync("n1");

        await server.InstallAsync();

        Assert.That(await server.RunAsync("stat -c '%U %a' /etc/nexaloak"), Is.EqualTo("nexaloak 750\n"));
        Assert.That(await server.RunAsync("ls -A /etc/nexaloak"), Is.Empty);
        Assert.That((await server.TryAsync("systemctl is-active nexaloak")).Text, Is.EqualTo("inactive\n"));
        Assert.That(await server.RunAsync("systemctl --failed --no-legend list-units 'nexaloak*'"), Is.Empty);

        // Only an executable of the ELF type ET_DYN is loaded at a random address.
        Assert.That((await server.RunAsync("od -An -j16 -N2 -tu2 /usr/bin/nexaloak")).Trim(), Is.EqualTo("3"));
    }

    [Test]
    public async Task A_fleet_upgrades_itself_rolls_a_broken_version_back_and_can_be_purged()
    {
        await using World world = await World.StartAsync();
        Uri subscription = await FirstFleet.SetUpAsync(world);
        Server voter = await world.ServerAsync("n1");
        Server exit = await world.ServerAsync("n4");
        await exit.InstallAsync("v2ray");
        await exit.RunAsync($"systemctl disable --now v2ray; ssh {voter.Address} nexaloak join-token | nexaloak join -");
        await FirstFleet.AssertServesAsync(world, subscription, Servers);
        string broken = await voter.RepackAsync("0.3.0", program: "/bin/false");
        await voter.RunAsync($"mv {await voter.RepackAsync("0.2.0")} nexaloak_0.2.0_amd64.deb");

        await world.FollowAsync("guides/upgrades.md", "upgrade");
        await voter.WaitForUpgradeAsync(Servers.Length);
        await voter.WaitForStatusAsync("All servers run version 0.2.0");
        await world.FollowAsync("guides/upgrades.md", "upgrade-finish");
        await AssertAllServeAsync(world, subscription, "0.2.0", "nexaloak doctor");

        await voter.RunAsync($"nexaloak upgrade {broken}");
        await voter.WaitForStatusAsync("0.3.0 does not start");
        await AssertAllServeAsync(world, subscription, "0.2.0", "! grep '^wrong' <(nexaloak doctor) | grep -v '0.3.0 does not start'");
        Assert.That((await voter.TryAsync("nexaloak doctor")).Text, Does.Match("(?m)^wrong +status .*0.3.0 does not start"));
        foreach (Server server in await Task.WhenAll(FirstFleet.Servers.Select(world.ServerAsync)))
        {
            Assert.That(await server.RunAsync("grep nexaloak /var/log/dpkg.log"), Does.Not.Contain("0.3.0"), "only the exit tries it");
        }

        await voter.RunAsync("apt-get remove nexaloak && apt-get install ./nexaloak_0.2.0_amd64.deb");
        await voter.WaitAsync("systemctl is-active nexaloak");

        await RemoveAndPurgeAsync(voter);
        await RemoveAndPurgeAsync(exit);
    }

    private static async Task AssertAllServeAsync(World world, Uri subscription, string version, string doctor)
    {
        await FirstFleet.AssertServesAsync(world, subscription, Servers);
        foreach (Server server in await Task.WhenAll(Servers.Select(world.ServerAsync)))
        {
            Assert.That(await server.InstalledVersionAsync(), Is.EqualTo(version), server.Name);
            await server.WaitAsync(doctor);
        }
    }

    private static async Task RemoveAndPurgeAsync(Server server)
    {
        await server.RunAsync("apt-get remove nexaloak");
        Assert.That((await server.TryAsync("pgrep -a -u nexaloak,nexaloak-vpn")).Text, Is.Empty, "processes after removal");
        Assert.That(await server.RunAsync(Leftovers), Is.EqualTo("/etc/nexaloak\n/var/lib/nexaloak\n"));

        await server.RunAsync("touch /etc/sysctl.d/90-nexaloak.conf && apt-get purge nexaloak");
        Assert.That(await server.RunAsync(Leftovers), Is.Empty);
        Assert.That(await server.RunAsync("getent passwd"), Does.Not.Contain("nexaloak"));
    }
}
