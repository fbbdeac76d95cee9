using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The programs that face users have a user of their own, and only the files that they need.</summary>
[Acceptance]
public sealed class LeastPrivilegeTests
{
    private const string Engine = "$(ss -Hltnp sport = :443 | grep -oP 'pid=\\K[0-9]+')";
    private const string Users = "ps -eo user:20,unit | awk '$2 == \"nexaloak-data-plane.service\" { print $1 }' | sort -u";
    private const string OwnKey = "/etc/nexaloak/own.pem";
    private const string Log = "/var/lib/nexaloak/access.log";
    private const string NodePid = "$(systemctl show -P MainPID nexaloak)";

    private static readonly string[] OnlyForRoot =
    [
        "cat /etc/nexaloak/node.key",
        "cat /etc/nexaloak/nexaloak.json",
        $"cat {OwnKey}",
        "cat /var/lib/nexaloak/seal.key",
        "cat /var/lib/nexaloak/loose",
        "ls /var/lib/nexaloak",
        "ls /var/lib/nexaloak/raft",
        "ls /run/nexaloak",
        "test -w /var/lib/nexaloak",
        "test -w /var/lib/nexaloak/upgrade",
        "test -w /var/lib/nexaloak/network",
        "test -w /var/lib/nexaloak/address",
        $"test -w $(readlink /proc/{Engine}/exe)",
        "test -w /run/nexaloak-data-plane/files",
        "test -w /run/nexaloak-data-plane.sock",
        "journalctl -u nexaloak | grep Applied",
        $"kill -0 {NodePid}",
        $"cat /proc/{NodePid}/environ",
        "curl -fs --unix-socket /var/lib/nexaloak/operator.sock http://operator/api/v2/users",
    ];

    [Test]
    public async Task An_upgrade_confines_the_engine_with_the_operators_own_files_and_a_rollback_undoes_that()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await ReleasedPackaging.InstallAsync(n1, ReleasedPackaging.WithDataPlane, "v2ray", "haproxy");
        using VpnClient alice = await SingleVoter.SetUpAsync(world);
        await UseOwnFilesAsync(n1);
        Assert.That(await n1.RunAsync(Users), Is.EqualTo("nexaloak\n"));

        await n1.RunAsync("dpkg -i nexaloak_*.deb");
        await AssertServesAsync(n1, alice, "nexaloak-vpn");
        await AssertConfinedAsync(n1);

        using (ProgramRun download = await alice.StartDownloadAsync())
        {
            await n1.RunAsync("systemctl restart nexaloak");
            await AssertServesAsync(n1, alice, "nexaloak-vpn");
            Assert.That(download.HasExited, Is.False, download.ErrorText);
        }

        await n1.RunAsync($"echo '# renewed' >>{OwnKey}");
        await n1.WaitAsync($"grep renewed /run/nexaloak-data-plane/files/engine{OwnKey}");
        await n1.RebootAsync();
        await AssertServesAsync(n1, alice, "nexaloak-vpn");

        await n1.RunAsync($"dpkg -i {ReleasedPackaging.Package}");
        await AssertServesAsync(n1, alice, "nexaloak");
    }

    private static async Task UseOwnFilesAsync(Server server)
    {
        await server.RunAsync(
            $$"""
            install -o nexaloak -m 600 /run/nexaloak/tls-*.pem {{OwnKey}}
            install -o nexaloak -m 644 /dev/null /var/lib/nexaloak/loose
            sed -i '0,/{/s//{ "edge": { "listen": "{{server.Address}}:8443" },/' /etc/nexaloak/nexaloak.json
            systemctl restart nexaloak
            sed -i 's|${tls}|{{OwnKey}}|' service.json
            jq '.nexaloak.site.port = 2053 | .log.access = "{{Log}}"' service.json >own.json
            """
        );
        await server.WaitAsync("nexaloak vpn set own.json");
        await server.RunAsync("nexaloak vpn rollout --wait");
    }

    private static async Task AssertServesAsync(Server server, VpnClient client, string user)
    {
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
        await server.WaitAsync($"pgrep -u {user} -f 'site.jso[n]' && pgrep -u {user} haproxy");
        Assert.That(await server.RunAsync(Users), Is.EqualTo($"{user}\n"));

        // Through the engine, HAProxy and the site.
        Uri subscription = FirstFleet.SubscriptionIn(await server.WaitAsync("nexaloak users show alice"));
        foreach (int port in (int[])[443, 8443, 2053])
        {
            await server.WaitAsync($"curl -fsS -A v2rayNG --connect-to ::{server.Address}:{port} {subscription} | base64 -d | grep vless");
        }

        await server.RunAsync($"truncate -s 0 {Log}");
        await client.LoadPageAsync();
        await server.WaitAsync($"grep site.test {Log}");
        await server.WaitForStatusAsync("All well");
    }

    // The user is tried outside its sandbox too, so that the denials rest on neither of the two alone.
    private static async Task AssertConfinedAsync(Server server)
    {
        const string AsUser = "setpriv --reuid=nexaloak-vpn --regid=nexaloak-vpn --init-groups";
        const string AsEngine = $"nsenter --target {Engine} --mount {AsUser}";
        await server.RunAsync($"{AsEngine} cat /run/nexaloak-data-plane/files/engine{OwnKey}");
        foreach (string command in OnlyForRoot)
        {
            await server.RunAsync($"{command} >/dev/null");
            Assert.That((await server.TryAsync($"{AsEngine} {command} || {AsUser} {command}")).ExitCode, Is.Not.Zero, command);
        }

        const string Status = $"{AsEngine} curl -s -o /dev/null -w %{{http_code}} -H 'X-Forwarded-For: 127.0.0.1'";
        Assert.That(await server.RunAsync($"{Status} http://127.0.0.1:7480/api/v2/users"), Is.EqualTo("401\n"));
        Assert.That(
            await server.RunAsync($"{Status} --unix-socket /var/lib/nexaloak/admin.sock http://localhost/api/v2/users"),
            Is.EqualTo("404\n")
        );
        Assert.That(await server.RunAsync("nexaloak doctor || true"), Does.Not.Contain("cannot read"));
    }
}
