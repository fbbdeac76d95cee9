using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The root-side units under systemd, without a node whose retries would hide a lost request.</summary>
[Acceptance]
public sealed class RootUnitTests
{
    private const string Watchers = "nexaloak-network.path nexaloak-address.path nexaloak-upgrade.path";

    [Test]
    public async Task No_request_is_lost_and_opt_outs_survive_upgrades()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await ReleasedPackaging.InstallAsync(n1, ReleasedPackaging.WithoutDataPlane, "nftables");
        await n1.InstallAsync();

        world.Report("a burst, after the data directory was replaced as for a rejoin");
        await n1.RunAsync("rm -r /var/lib/nexaloak; install -d -o nexaloak -g nexaloak -m 0700 /var/lib/nexaloak");
        await RequestAsync(n1, 1, 250);
        await WaitForAsync(n1, 250);

        world.Report("more upgrade requests than a start limit allows");
        for (int i = 0; i < 6; i++)
        {
            await AsServiceAsync(n1, "mkdir -p upgrade; rm -f upgrade/outcome; touch upgrade/request");
            await n1.WaitAsync("cd /var/lib/nexaloak/upgrade; grep 'next.deb is missing' outcome; test ! -e request");
        }

        world.Report("opt-outs across a downgrade and an upgrade");
        await world.FollowAsync("reference/systemd-units.md", "no-root-requests");
        await RequestAsync(n1, 251, 251);
        await n1.RunAsync($"dpkg -i {ReleasedPackaging.Package}; dpkg -i nexaloak_*.deb");
        Assert.That((await n1.TryAsync($"systemctl is-enabled {Watchers} | uniq")).Text.Trim(), Is.EqualTo("disabled"));
        Assert.That((await n1.TryAsync($"systemctl is-active {Watchers} | uniq")).Text.Trim(), Is.EqualTo("inactive"));
        Assert.That(await n1.RunAsync("ip address; nft list ruleset"), Does.Not.Contain("192.0.2.251"));

        world.Report("pending requests across a reboot");
        await n1.RunAsync($"systemctl enable {Watchers}");
        await n1.RebootAsync();
        await WaitForAsync(n1, 251);

        world.Report("the released unit sees a change of the mesh after a downgrade");
        await AsServiceAsync(n1, "rm network/forwards; touch network/mesh");
        await n1.RunAsync($"dpkg -i {ReleasedPackaging.Package}");
        await AsServiceAsync(n1, "cd network; touch mesh.new; mv mesh.new mesh");
        await n1.WaitAsync("cd /var/lib/nexaloak/network; test -e forwards; test -e mesh.done");
    }

    private static Task<string> AsServiceAsync(Server server, string script) =>
        server.RunAsync($"cd /var/lib/nexaloak; runuser -u nexaloak -- sh -ec '{script}'");

    private static Task<string> RequestAsync(Server server, int first, int last) => AsServiceAsync(server, $"""
        mkdir -p network address
        for i in $(seq {first} {last}); do
            echo "20001 192.0.2.$i 443" >new; mv new network/forwards; : >network/request
            echo "192.0.2.$i" >new; mv new address/wanted; : >address/request
        done
        """);

    private static Task<string> WaitForAsync(Server server, int request) =>
        server.WaitAsync($"nft list ruleset | grep -F '192.0.2.{request} . 443'; ip address | grep -F 192.0.2.{request}/32");
}
