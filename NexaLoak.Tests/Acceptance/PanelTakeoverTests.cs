using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary><c>nexaloak up</c> replaces a panel, as the manual describes it.</summary>
[Acceptance]
[Nightly]
[Parallelizable(ParallelScope.All)]
public sealed class PanelTakeoverTests
{
    // The panel itself writes its database and its engine's config.
    private const string HashFiles = """
        find /etc/x-ui /usr/local/x-ui /root/cert /opt/marzban /var/lib/marzban /etc/systemd/system/{x-ui,marzban}.service -type f \
            2>/dev/null | grep -vE 'x-ui.db|db.sqlite3|bin/config.json' | sort | xargs sha256sum
        """;

    [TestCase("3x-ui")]
    [TestCase("marzban")]
    [TestCase("marzban-unit")]
    public async Task Old_links_work_on_the_same_server_on_a_second_one_and_after_a_reboot(string kind)
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, kind);
        string files = await panel.Server.RunAsync(HashFiles);
        Assert.That(
            await world.FollowAsync(PanelServer.Page, "dry-run"),
            Does.Contain("keeps: 3 of 3 users").And.Not.Contain("loses:").And.Not.Contain("minClientVer")
        );
        ProgramResult unasked = await panel.Workstation.TryAsync(
            PanelServer.Command.Replace("--replace-panel", "", StringComparison.Ordinal)
        );
        Assert.That(unasked.ErrorText, Does.Contain("Nothing was changed"));
        await panel.Server.RunAsync("test ! -e /usr/bin/nexaloak");

        Task<string> takeover = world.FollowAsync(PanelServer.Page, "replace");
        TimeSpan[] outages = await Task.WhenAll(panel.Clients.Select(client => LongestOutageAsync(client, takeover)));

        Assert.That(await takeover, Does.Contain("Tested as a customer").And.Not.Contain("is not tested"));
        world.Report($"{kind}: REALITY missed {outages[0].TotalSeconds:0.0} s, and WebSocket {outages[1].TotalSeconds:0.0} s");
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);
        Assert.That(await panel.Server.RunAsync(HashFiles), Is.EqualTo(files));

        Server second = await world.ServerAsync("n2");
        await world.FollowAsync(PanelServer.Page, "add-server");
        await world.WaitForDnsAsync("n1", "n2");
        await panel.AssertServedByAsync(second);
        await panel.Workstation.WaitForStatusAsync("All well");
        await AssertNoKeyIsShownAsync(panel.Server, second, await takeover);

        await panel.Server.RebootAsync();
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);

        await panel.Server.RunAsync(
            (await takeover).Split('\n').Single(line => line.Contains("nexaloak vpn stop", StringComparison.Ordinal))
        );
        await panel.WaitForOwnerAsync(isFleet: false);
        await panel.AssertServedByAsync(panel.Server);

        await panel.Workstation.RunAsync($"{PanelServer.Command} --force");
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);
    }

    [Test]
    public async Task Hardware_limits_for_everybody_and_a_blocked_customer_need_only_force_and_take_no_slot()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "3x-ui");

        // Ben is tested first, because Anna is about to run out. A rule blocks his traffic.
        await QueryAsync(
            panel,
            """
            UPDATE clients SET limit_hwid = 1;
            UPDATE client_traffics SET up = total - down - 500000000 WHERE email = 'anna';
            UPDATE settings SET value = json_set(value, '$.routing.rules[2]', json('{"user": ["ben"], "outboundTag": "blocked"}'))
            WHERE key = 'xrayTemplateConfig';
            """
        );
        await panel.Server.RunAsync("systemctl restart x-ui");
        await panel.Server.WaitAsync(": </dev/tcp/127.0.0.1/2096");

        ProgramResult unforced = await panel.Workstation.TryAsync(PanelServer.Command);
        Assert.That(unforced.Text + unforced.ErrorText, Does.Contain("hardware ID").And.Contain("--force"));
        await panel.Server.RunAsync("test ! -e /usr/bin/nexaloak");

        string output = await panel.Workstation.RunAsync($"{PanelServer.Command} --force");

        Assert.That(output, Does.Contain("Tested as a customer: another customer's link"));
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);
        Assert.That((await QueryAsync(panel, "SELECT count(*) FROM client_hwids;")).Trim(), Is.EqualTo("0"));
    }

    [Test]
    public async Task A_restore_names_the_geo_files_first_and_then_serves_the_same_config()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "3x-ui");
        await panel.Workstation.RunAsync($"{PanelServer.Command}; nexaloak snapshot save fleet.backup");
        Assert.That(await panel.Workstation.RunAsync("nexaloak snapshot inspect fleet.backup"), Does.Contain("geosite_IR.dat"));
        await panel.Server.CutPowerAsync();
        Server next = await world.ServerAsync("n7");
        string restore = $"nexaloak up root@{next.Address} --restore fleet.backup";

        Assert.That((await panel.Workstation.TryAsync(restore)).ErrorText, Does.Contain("geosite_IR.dat"));
        await next.RunAsync("test ! -e /usr/bin/nexaloak");
        await panel.Workstation.RunAsync($"cp .config/nexaloak/fleets/{World.Domain}/*.dat .; {restore}");

        await panel.AssertServedByAsync(next);
    }

    // The server has SQLite only in the stand-in's private Python.
    private static Task<string> QueryAsync(PanelServer panel, string sql) =>
        panel.Server.RunAsync(
            $""""
            export PYTHONHOME=/opt/stand-in/usr LD_LIBRARY_PATH="/opt/stand-in/usr/lib/$HOSTTYPE-linux-gnu"
            "$PYTHONHOME/bin/python3" - <<'END'
            import sqlite3
            database = sqlite3.connect("/etc/x-ui/x-ui.db", timeout=10, isolation_level=None)
            for statement in """{sql}""".split(";"):
                for row in database.execute(statement):
                    print(*row)
            END
            """"
        );

    private static async Task AssertNoKeyIsShownAsync(Server voter, Server second, string printed)
    {
        string found = await voter.RunAsync("""grep -oP '"(secretKey|privateKey)": ?"\K[\w-]{6,}' /var/lib/nexaloak/vpn.json""");
        string[] keys = found.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        printed += await voter.RunAsync("nexaloak vpn show; nexaloak vpn show --operator; nexaloak audit --json; nexaloak status --json");
        printed += string.Concat(await Task.WhenAll(new[] { voter, second }.Select(server => server.RunAsync("journalctl -o cat"))));

        Assert.That(keys, Has.Length.EqualTo(2));
        Assert.That(keys.Where(printed.Contains), Is.Empty);
    }

    // The longest time between two pages.
    private static async Task<TimeSpan> LongestOutageAsync(VpnClient client, Task activity)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        var sincePage = Stopwatch.StartNew();
        List<TimeSpan> gaps = [];
        while (await timer.WaitForNextTickAsync() && !activity.IsCompleted)
        {
            if (await client.TryLoadPageAsync() is not null)
            {
                gaps.Add(sincePage.Elapsed);
                sincePage.Restart();
            }
        }

        return gaps.Append(sincePage.Elapsed).Max();
    }
}
