using System.Globalization;
using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The engine and HAProxy outlive their node, and stop when they must. n1 votes and runs HAProxy; n2 and n3 are exits.</summary>
[Acceptance]
[FaultCampaign]
public sealed class DataPlaneTests
{
    private const int EdgePort = 8443;
    private const int DownloadsPerClient = 5;
    private const string AccessLine = "'accepted tcp:[s]ite.test'";
    private const string Listeners = "ss -Hltnp sport = :443";
    private const string EnginePid = $"$({Listeners} | grep -oP 'pid=\\K[0-9]+')";

    // Per download: its HTTP header, the page that the client loads first, and what is on its way when it ends.
    private const int MaxOverheadBytes = 300;

    private readonly Stack<IDisposable> _processes = [];
    private readonly List<ProgramRun> _downloads = [];
    private World _world = null!;
    private Server _n1 = null!;
    private Server _n2 = null!;
    private Server _n3 = null!;

    private Server[] Servers => [_n1, _n2, _n3];

    [TearDown]
    public async Task RemoveWorld()
    {
        await EndDownloadsAsync();
        while (_processes.TryPop(out IDisposable? process))
        {
            process.Dispose();
        }

        if (_world is not null)
        {
            await _world.DisposeAsync();
        }
    }

    [Test]
    public async Task Downloads_survive_restarts_crashes_role_changes_and_an_upgrade_and_are_counted()
    {
        await SetUpFleetAsync();
        Uri carol = await AddUserAsync("carol");
        VpnClient[] clients = [await ConnectAsync(carol, _n1), await ConnectAsync(carol, _n2), await ConnectAsync(carol, _n3)];
        foreach (VpnClient client in clients.Append(await ConnectAsync(carol, _n1, EdgePort)))
        {
            for (int i = 0; i < DownloadsPerClient; i++)
            {
                _downloads.Add(await client.StartDownloadAsync());
            }
        }

        ProgramRun bob = Track(await (await ConnectAsync(await AddUserAsync("bob"), _n2)).StartDownloadAsync());
        await OnAllAsync("systemctl restart nexaloak");
        await AssertResumedAsync("a restart");
        await OnAllAsync(
            """
            pid=$(systemctl show -P MainPID nexaloak)
            kill -9 $pid
            until systemctl is-active nexaloak && [ $(systemctl show -P MainPID nexaloak) != $pid ]; do sleep 0.5; done
            """
        );
        await AssertResumedAsync("kill -9");

        await AssertDisconnectsAsync(bob);
        await AssertExitHasNoSecretOnDiskAsync(carol);

        await _n1.RunAsync("nexaloak admit n2 n3 --authority fleet --wait");
        await AssertResumedAsync("n2 and n3 have got their votes");

        await _n1.RunAsync($"nexaloak upgrade {await _n1.RepackAsync("9.2")}");
        await _n1.WaitForUpgradeAsync(servers: 3);
        await Task.WhenAll(Servers.Select(server => server.WaitAsync("grep -x 'ok 9.2' /var/lib/nexaloak/upgrade/outcome")));
        await AssertResumedAsync("an upgrade");

        await AssertCountedAsync("carol");
        await OnAllAsync($"if journalctl | grep {AccessLine} || grep -rl {AccessLine} /var/lib/nexaloak /var/log; then exit 1; fi");
        await AssertEnginesStopAsync(clients);
    }

    private async Task SetUpFleetAsync()
    {
        _world = await World.StartAsync();
        Server[] servers = await Task.WhenAll(FirstFleet.Servers.Select(_world.ServerAsync));
        (_n1, _n2, _n3) = (servers[0], servers[1], servers[2]);
        await Task.WhenAll(
            ReleasedPackaging.InstallAsync(_n1, ReleasedPackaging.WithoutDataPlane, "v2ray", "haproxy"),
            _n2.InstallAsync("v2ray"),
            _n3.InstallAsync("v2ray")
        );
        await Task.WhenAll(
            Servers.Select(server =>
                server.WriteAsync("/etc/systemd/system/nexaloak-upgrade.service.d/quick.conf", "[Service]\nEnvironment=NEXALOAK_STEADY=3\n")
            )
        );
        await OnAllAsync("systemctl daemon-reload; systemctl disable --now v2ray");
        VpnClient alice = Track(await SingleVoter.SetUpAsync(_world));
        foreach (Server exit in (Server[])[_n2, _n3])
        {
            await exit.RunAsync($"ssh {_n1.Address} nexaloak join-token --name {exit.Name} | nexaloak join -");
        }

        _world.Report("the first upgrade moves the engine into the data plane");
        await _n1.RunAsync(
            $$"""
            config=/etc/nexaloak/nexaloak.json
            sed -i '0,/{/s//{ "edge": { "listen": "{{_n1.Address}}:{{EdgePort}}" },/' $config
            dpkg -i nexaloak_*.deb
            """
        );
        Assert.That(await alice.LoadPageAsync(), Is.EqualTo(_n1.Address));
        await _n1.WaitAsync($"grep nexaloak-data-plane.service /proc/{EnginePid}/cgroup");
        await _world.WaitForDnsAsync(FirstFleet.Servers);
    }

    private async Task AssertResumedAsync(string after)
    {
        Uri subscription = FirstFleet.SubscriptionIn(await _n1.WaitAsync("nexaloak users show carol"));
        foreach (Server server in Servers)
        {
            await server.WaitAsync("journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID nexaloak) | grep 'Applied version'");
            await _n1.WaitAsync($"curl -fsS -A v2rayNG --resolve {World.Domain}:443:{server.Address} {subscription}");
        }

        int[] received = [.. _downloads.Select(download => download.Text.Length)];
        await Eventually.Holds(
            () => _downloads.Index().All(one => one.Item.HasExited || one.Item.Text.Length > received[one.Index]),
            "each download continues or ends"
        );
        Assert.That(_downloads.Count(download => download.HasExited), Is.Zero, $"downloads cut by {after}");
        _world.Report($"0 of {_downloads.Count} downloads were cut after {after}");
    }

    private async Task AssertDisconnectsAsync(ProgramRun bob)
    {
        VpnClient client = await ConnectAsync(await AddUserAsync("dave"), _n2);
        await client.LoadPageAsync();
        await _n2.RunAsync("systemctl stop nexaloak");
        ProgramRun dave = Track(await client.StartDownloadAsync());
        await _n1.RunAsync("nexaloak users remove dave");
        await _n2.RunAsync("systemctl start nexaloak");
        await Eventually.Holds(() => dave.HasExited, "a connection from the node's downtime ends with its user");

        Assert.That(bob.HasExited, Is.False, bob.ErrorText);
        await _n1.RunAsync("nexaloak users edit bob --quota 100B");
        await Eventually.Holds(() => bob.HasExited, "a connection from before the restarts ends at its quota");
        _world.Report("a removed user and one over quota are disconnected");
    }

    private async Task AssertExitHasNoSecretOnDiskAsync(Uri link) =>
        Assert.That(
            await _n2.RunAsync($"grep -rl {link.UserInfo} /etc /var /run/nexaloak | sort"),
            Is.EqualTo("/run/nexaloak/users\n/run/nexaloak/vpn.json\n")
        );

    private async Task AssertCountedAsync(string user)
    {
        long received = _downloads.Sum(download => download.Text.Length);
        ProgramRun[] downloads = [.. _downloads];
        await EndDownloadsAsync();

        // The downloads continue until their processes have ended, which takes a while on a loaded machine.
        long most = downloads.Sum(download => download.Text.Length + MaxOverheadBytes);
        long counted = await Eventually.UntilAsync(ReadAsync, bytes => bytes >= received, $"{received} bytes are counted");
        Assert.That(counted, Is.LessThanOrEqualTo(most), "no byte is counted twice");
        _world.Report($"{counted} bytes are counted: at least {received}, at most {most}");

        async Task<long> ReadAsync() =>
            long.Parse(
                await _n1.WaitAsync($"nexaloak users show {user} --json | jq -e '.. | .receivedBytes? // empty'"),
                CultureInfo.InvariantCulture
            );
    }

    private async Task AssertEnginesStopAsync(VpnClient[] clients)
    {
        _world.Report("a hung engine and a killed data plane are restarted");
        await _n2.RunAsync($"kill -STOP {EnginePid}");
        await _n3.RunAsync("systemctl kill --signal=KILL --kill-whom=main nexaloak-data-plane");
        await _n1.RunAsync("nexaloak vpn restart n2");
        Assert.That(await clients[1].LoadPageAsync(), Is.EqualTo(_n2.Address));
        Assert.That(await clients[2].LoadPageAsync(), Is.EqualTo(_n3.Address));

        _world.Report("vpn stop and removal stop the engine");
        await _n1.RunAsync("nexaloak vpn stop n2; nexaloak remove n3 --wait 0");
        await _n2.WaitAsync($"test -z \"$({Listeners})\"");
        await _n3.WaitAsync("! pgrep -a -u nexaloak,nexaloak-vpn");
        await _n1.WaitAsync("nexaloak vpn start n2");
        Assert.That(await clients[1].LoadPageAsync(), Is.EqualTo(_n2.Address));

        _world.Report("a rollback to the released package and uninstalling leave no process in the data plane");
        await _n1.RunAsync($"dpkg -i {ReleasedPackaging.Package}");
        Assert.That(await clients[0].LoadPageAsync(), Is.EqualTo(_n1.Address));
        Assert.That(await _n1.RunAsync("ps -u nexaloak,nexaloak-vpn -o unit= | sort -u"), Is.EqualTo("nexaloak.service\n"));
        await _n2.RunAsync("apt-get remove nexaloak");
        Assert.That((await _n2.TryAsync("pgrep -a -u nexaloak,nexaloak-vpn; ls -d /run/nexaloak*")).Text, Is.Empty);
    }

    private async Task EndDownloadsAsync()
    {
        await Task.WhenAll(_downloads.Select(download => Task.Run(download.Dispose)));
        _downloads.Clear();
    }

    private async Task<Uri> AddUserAsync(string name) =>
        new(Regex.Match(await _n1.WaitAsync($"nexaloak users add {name}"), @"vless://\S+").Value);

    private async Task<VpnClient> ConnectAsync(Uri link, Server server, int port = 443) =>
        Track(
            await VpnClient.ConnectAsync(
                _world,
                new Uri($"vless://{link.UserInfo}@{server.Address}:{port}?type=tcp&security=tls&encryption=none&sni={World.Domain}")
            )
        );

    private Task<string[]> OnAllAsync(string script) => Task.WhenAll(Servers.Select(server => server.RunAsync(script)));

    private T Track<T>(T process)
        where T : IDisposable
    {
        _processes.Push(process);
        return process;
    }
}
