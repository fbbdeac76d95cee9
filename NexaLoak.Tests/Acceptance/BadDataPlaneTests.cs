using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Packages whose node works, and whose data plane would fail at the next reboot.</summary>
[Acceptance]
[Nightly]
public sealed class BadDataPlaneTests
{
    private const string Unit = "repack/usr/lib/systemd/system/nexaloak-data-plane.service";
    private const string NoCapability = $"sed -i /^AmbientCapabilities/d {Unit}";
    private const string NoCommand = $"sed -i 's|^ExecStart=.*|ExecStart=/bin/false|' {Unit}";
    private const string NoNetwork = $"echo PrivateNetwork=yes >>{Unit}";
    private const string NoEngine = $"echo InaccessiblePaths=/usr/bin/v2ray >>{Unit}";
    private const string Outcome = "/var/lib/nexaloak/upgrade/outcome";
    private const string Cause = "would fail after a reboot";

    [Test]
    public async Task They_are_rolled_back_and_a_good_one_is_kept_while_a_download_continues()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        using VpnClient client = await SetUpAsync(world, n1);
        string version = await n1.InstalledVersionAsync();
        using ProgramRun download = await client.StartDownloadAsync();

        foreach ((int index, string edit) in new[] { NoCapability, NoCommand, NoNetwork, NoEngine }.Index())
        {
            await n1.WaitAsync($"nexaloak upgrade {await n1.RepackAsync($"9.{index}", edit: edit)}");
            string outcome = await n1.WaitAsync($"grep -F ' 9.{index}' {Outcome}");
            Assert.That(outcome, Does.Contain($"{version} is installed again"), edit);
            await n1.WaitForStatusAsync($"9.{index} {Cause}");
            world.Report(outcome);
        }

        await n1.RunAsync($"nexaloak upgrade {await n1.RepackAsync("10")}");
        await n1.WaitAsync($"grep -x 'ok 10' {Outcome}");
        int received = download.Text.Length;
        await Eventually.Holds(() => download.Text.Length > received, "the download continues");
        Assert.That(await n1.RunAsync("systemctl list-units --all; ls /run /run/systemd/system"), Does.Not.Contain("data-plane-test"));
    }

    [TestCase("nexaloak upgrade")]
    [TestCase("dpkg -i")]
    public async Task After_a_manual_installation_and_a_reboot_the_previous_package_repairs_the_server(string install)
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        using VpnClient client = await SetUpAsync(world, n1);
        string good = await n1.RepackAsync("9.0");

        foreach (string edit in (string[])[NoCapability, NoCommand, NoNetwork])
        {
            Assert.That(await n1.RunAsync($"dpkg -i {await n1.RepackAsync("9.1", edit: edit)} 2>&1"), Does.Contain(Cause));
            await n1.RebootAsync();
            await n1.WaitForStatusAsync("with the previous package");
            Assert.That(await client.TryLoadPageAsync(), Is.Null);

            await n1.WaitAsync($"{install} {good}");
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
            await n1.WaitAsync("nexaloak upgrade finish || nexaloak upgrade | grep 'No upgrade'");
            await n1.WaitAsync("grep -E '^n1 +[0-9.]+ +healthy' <(nexaloak status)");
            world.Report($"repaired after: {edit}");
        }
    }

    // The site keeps the data plane from exiting with a failed engine.
    private static async Task<VpnClient> SetUpAsync(World world, Server server)
    {
        await server.InstallAsync("v2ray");
        VpnClient client = await SingleVoter.SetUpAsync(world);
        await server.RunAsync(
            """
            sed -i '0,/{/s//{ "nexaloak": { "site": { "port": 2053 } },/' service.json
            nexaloak vpn set service.json
            nexaloak vpn rollout --wait
            """
        );
        await server.WaitAsync("pgrep -f 'nexaloak sit[e]'");
        return client;
    }
}
