using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A package whose node starts and stays up, but which closes ports of its own server for as long as it runs.</summary>
[Acceptance]
public sealed class BadUpgradeTests
{
    private const string Bad = "9.1";
    private const string Cause = "stopped serving after the upgrade";
    private const string Leads = "nexaloak status --json | jq -r .role | grep -x leader";

    [Test]
    public async Task The_only_server_rolls_back()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        string version = await n1.InstalledVersionAsync();

        await UpgradeAsync([n1], "tcp dport 443");
        await WaitForRollbackAsync(n1, version);

        await n1.WaitForStatusAsync($"n1 {Cause}: its VPN service is down");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    [Nightly]
    [Test]
    public async Task A_rollback_replaces_a_data_plane_of_the_rejected_version()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        string version = await n1.InstalledVersionAsync();
        const string Edit =
            "echo PrivateNetwork=yes >>repack/usr/lib/systemd/system/nexaloak-data-plane.service; "
            + "sed -i 's/daemon-reload/&; systemctl stop nexaloak-data-plane.service/' repack/DEBIAN/postinst";

        await n1.RunAsync($"nexaloak upgrade {await n1.RepackAsync(Bad, edit: Edit)}");
        await WaitForRollbackAsync(n1, version);

        await n1.WaitAsync("grep -E '^n1 +[0-9.]+ +healthy' <(nexaloak status)");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    [Nightly]
    [Test]
    public async Task A_server_still_starts_at_boot_after_a_package_has_disabled_its_units()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        using VpnClient client = await SingleVoter.SetUpAsync(world);
        const string Edit = "sed -i 's/helper enable/helper disable/' repack/DEBIAN/postinst";

        await n1.RunAsync($"nexaloak upgrade {await n1.RepackAsync(Bad, edit: Edit)}");
        await n1.WaitForUpgradeAsync(servers: 1);
        await n1.RebootAsync();

        await n1.RunAsync("systemctl is-enabled nexaloak-upgrade.path");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    [Nightly]
    [TestCase("tcp dport 443", "its VPN service is down")]
    [TestCase("tcp dport != 22", "it has no contact with the fleet")]
    public async Task The_first_of_three_servers_rolls_back_and_no_other_installs_it(string closed, string symptom)
    {
        await using World world = await World.StartAsync();
        Uri subscription = await FirstFleet.SetUpAsync(world);
        Server[] servers = await Task.WhenAll(FirstFleet.Servers.Select(world.ServerAsync));
        string version = await servers[0].InstalledVersionAsync();

        await UpgradeAsync(servers, closed);
        Server first = await FindAsync(servers, "test -e /var/lib/nexaloak/upgrade/asked");
        await WaitForRollbackAsync(first, version);

        await first.WaitForStatusAsync($"{first.Name} {Cause}: {symptom}");
        await FirstFleet.AssertServesAsync(world, subscription, FirstFleet.Servers);
        foreach (Server other in servers.Except([first]))
        {
            Assert.That(await other.RunAsync("grep nexaloak /var/log/dpkg.log"), Does.Not.Contain(Bad), other.Name);
        }
    }

    [Nightly]
    [Test]
    public async Task A_package_that_fails_only_on_the_leader_is_rolled_back_on_each_server_that_leads()
    {
        await using World world = await World.StartAsync();
        Uri subscription = await FirstFleet.SetUpAsync(world);
        Server[] servers = await Task.WhenAll(FirstFleet.Servers.Select(world.ServerAsync));
        string version = await servers[0].InstalledVersionAsync();

        await UpgradeAsync(servers, "tcp dport 443", when: Leads);
        await servers[0].WaitForUpgradeAsync(servers: 1);
        Server leader = await FindAsync(servers, "nft list table inet bad");
        while (await leader.InstalledVersionAsync() == Bad)
        {
            await WaitForRollbackAsync(leader, version);
            world.Report($"{leader.Name} has rolled back");
            leader = await FindAsync(servers, Leads);
        }

        await leader.WaitForStatusAsync(Cause);
        await FirstFleet.AssertServesAsync(world, subscription, FirstFleet.Servers);
    }

    private static async Task UpgradeAsync(Server[] servers, string closed, string when = "true")
    {
        await Task.WhenAll(servers.Select(server => server.RunAsync("apt-get install nftables")));
        Server voter = servers[0];
        await voter.WriteAsync("bad/usr/lib/systemd/system/nexaloak.service.d/bad.conf", "[Unit]\nWants=bad.service\n");
        await voter.WriteAsync(
            "bad/usr/lib/systemd/system/bad.service",
            """
            [Unit]
            PartOf=nexaloak.service
            Before=nexaloak.service
            [Service]
            RemainAfterExit=yes
            ExecStart=/bin/sh /usr/lib/nexaloak/bad
            ExecStopPost=-/usr/sbin/nft delete table inet bad
            """
        );
        await voter.WriteAsync(
            "bad/usr/lib/nexaloak/bad",
            $$"""
            until {{when}}; do sleep 1; done >/dev/null
            nft 'table inet bad { chain input { type filter hook input priority 0; {{closed}} reject with tcp reset; }; }'
            """
        );
        string package = await voter.RepackAsync(Bad, edit: "cp -r bad/usr repack");
        await voter.WaitAsync($"test \"$(nexaloak status | grep -cE '^n[0-9] +[0-9.]+ +healthy')\" = {servers.Length}");
        await voter.RunAsync($"nexaloak upgrade {package}");
    }

    private static async Task WaitForRollbackAsync(Server server, string version)
    {
        await server.WaitAsync("test -e /var/lib/nexaloak/upgrade/installed");
        await server.WaitAsync($"grep '{Cause}' /var/lib/nexaloak/upgrade/verdict");
        await server.WaitAsync($"grep '{version} is installed again$' /var/lib/nexaloak/upgrade/outcome");
        Assert.That(await server.InstalledVersionAsync(), Is.EqualTo(version));
    }

    private static async Task<Server> FindAsync(Server[] servers, string condition)
    {
        int index = await Eventually.UntilAsync(
            async () => Array.FindIndex(await Task.WhenAll(servers.Select(server => server.TryAsync(condition))), run => run.ExitCode == 0),
            found => found >= 0,
            $"a server passes: {condition}"
        );
        return servers[index];
    }
}
