using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Marzban on a Unix socket, behind a proxy that also rewrites the path of an inbound.</summary>
[Acceptance]
[Nightly]
public sealed class ProxiedPanelTests
{
    private const string SetUp = $$"""
        apt-get -qq install --no-install-recommends haproxy
        cat /var/lib/marzban/certs/{{World.Domain}}/{fullchain,key}.pem >/etc/haproxy/site.pem
        cat >/etc/haproxy/haproxy.cfg <<END
        global
          maxconn 100
        listen front
          mode http
          timeout connect 9s
          timeout client 1m
          timeout server 1m
          bind :2083 ssl crt /etc/haproxy/site.pem
          http-request set-var(txn.vpn) bool(1) if { path /marzban/me/8443 }
          http-request deny unless { var(txn.vpn) -m found } || { path_beg /sub/ }
          http-request set-path /stream if { var(txn.vpn) -m found }
          use-server xray if { var(txn.vpn) -m found }
          server xray 127.0.0.1:8443 ssl verify none weight 0
          server panel /var/lib/marzban/marzban.socket
        END
        sed -i '/^UVICORN/d; s/:8000/:2083/; $a UVICORN_UDS=/var/lib/marzban/marzban.socket' /opt/marzban/.env
        python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' /var/lib/marzban/db.sqlite3 \
            "UPDATE hosts SET port = 2083, path = '/marzban/me/8443', fingerprint = 'firefox' WHERE id = 2"
        systemctl restart haproxy marzban
        """;

    [Test]
    public async Task An_updated_subscription_has_the_hosts_settings_and_works_also_after_a_reboot()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "marzban-unit");
        await panel.Server.RunAsync(SetUp);
        await AssertUpdateWorksAsync();

        await panel.Server.RunAsync("systemctl kill --kill-whom=main --signal=STOP marzban");
        Assert.That((await panel.Workstation.TryAsync($"{PanelServer.Command} --force")).ErrorText, Does.Contain("nothing was changed"));
        await panel.Server.RunAsync("test ! -e /usr/bin/nexaloak; systemctl kill --kill-whom=main --signal=CONT marzban");

        Assert.That(await panel.Workstation.RunAsync(PanelServer.Command), Does.Not.Contain("is not tested"));
        await panel.WaitForOwnerAsync(isFleet: true);
        await AssertUpdateWorksAsync();

        await panel.Server.RebootAsync();
        await panel.WaitForOwnerAsync(isFleet: true);
        await AssertUpdateWorksAsync();

        async Task AssertUpdateWorksAsync()
        {
            string url = $"https://{World.Domain}:2083/sub/{panel.Token}";
            string body = await panel.Workstation.WaitAsync($"curl -fsS -A Happ/3.5.0 {url}");
            string[] links = Encoding.UTF8.GetString(Convert.FromBase64String(body)).Split('\n');
            string link = links.First(line => line.Contains("type=ws", StringComparison.Ordinal));
            Assert.That(Uri.UnescapeDataString(link), Does.Contain("fp=firefox").And.EndWith("Marz (anna) [VLESS - ws]"));
            using VpnClient client = await VpnClient.ConnectAsync(world, new Uri(link), panel.Server.Address);
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(panel.Server.Address));
        }
    }
}
