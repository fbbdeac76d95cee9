using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The rules that <c>change-network</c> keeps in real firewalls, in a network and with files of their own.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[Long]
public sealed class FirewallRuleTests
{
    private const string World = """
        set -e
        export PATH="/usr/sbin:$PATH" LC_ALL=C
        sources="$1" folder="$2"
        mount -t tmpfs none /run
        ip link add wire type veth peer name other
        ip address add 10.0.0.1/24 dev wire
        ip link set wire up
        ip route add default via 10.0.0.2
        ask() { printf "$2" >"$folder/$1"; "$sources/change-network" "$folder" "$1"; sed -n '2{/./p}' "$folder/$1.done"; }

        """;

    [Test]
    public async Task The_firewall_of_a_provisioned_server_follows_the_ports()
    {
        string said = await RunAsync(
            "/usr/sbin/nft",
            """
            nft 'table inet nexaloak { chain input { type filter hook input priority filter; policy drop; tcp dport 22 accept; }; }'
            show() { nft list chain inet nexaloak input | grep -o '... dport [0-9-]*' | paste -sd,; }
            ask ports 'tcp 443\nudp 1000-2000\n'; show
            ask ports 'tcp 443\ntcp 8443\n'; show
            ask ports 'tcp 443; flush ruleset\n'
            ask ports 'tcp 70000\n'; show
            ask ports ''; show
            """
        );
        Assert.That(
            said,
            Is.EqualTo(
                """
                tcp dport 22,tcp dport 443,udp dport 1000-2000
                tcp dport 22,tcp dport 443,tcp dport 8443
                'tcp 443; flush ruleset' is not a protocol with a port or a range of ports.
                'tcp 70000' is not a protocol with a port or a range of ports.
                tcp dport 22,tcp dport 443,tcp dport 8443
                tcp dport 22
                """
            )
        );
    }

    [Test]
    public async Task Ufw_gets_ports_and_routes_and_keeps_the_operators_rules()
    {
        string said = await RunAsync(
            "/usr/sbin/ufw",
            """
            mount -t tmpfs -o mode=755 none /etc/ufw
            cp /usr/share/ufw/iptables/*.rules /etc/ufw
            mkdir /etc/ufw/applications.d
            touch /etc/ufw/sysctl.conf
            printf 'ENABLED=no\nLOGLEVEL=off\n' >/etc/ufw/ufw.conf
            { ufw allow 443/tcp; ufw deny 2053/tcp comment mine; ufw --force enable; } >/dev/null
            show() { ufw show added | sed -n 's/^ufw //p'; echo; }
            ask ports 'tcp 443\ntcp 2053\ntcp 8443\nudp 1000-2000\n'
            ask forwards '20001 203.0.113.7 443\n'; show
            ask ports 'tcp 8443\n'
            ask forwards ''; show
            """
        );
        Assert.That(
            said,
            Is.EqualTo(
                """
                allow 443/tcp
                deny 2053/tcp comment 'mine'
                allow 8443/tcp comment 'nexaloak vpn'
                allow 1000:2000/udp comment 'nexaloak vpn'
                route allow in on wire out on wire to 203.0.113.7 port 443 comment 'nexaloak relay'

                allow 443/tcp
                deny 2053/tcp comment 'mine'
                allow 8443/tcp comment 'nexaloak vpn'
                """
            )
        );
    }

    private static async Task<string> RunAsync(string firewall, string script)
    {
        Prerequisites.Root();
        Prerequisites.Program("nft");
        Prerequisites.Program(firewall);

        using var folder = new TempDirectory();
        string said = await DebianPackage.RunAsync(
            "unshare",
            "--net",
            "--mount",
            "bash",
            "-c",
            World + script,
            "world",
            DebianPackage.Sources,
            folder.Path
        );
        return said.Trim();
    }
}
