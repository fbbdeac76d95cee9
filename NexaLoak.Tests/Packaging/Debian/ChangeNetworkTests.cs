using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>What the node writes down for root is a way from one port to another, or nothing.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ChangeNetworkTests
{
    // A network of its own, with a way to nowhere.
    private const string World = """
        set -e
        ip link add wire type veth peer name other
        ip address add 10.0.0.1/24 dev wire
        ip link set wire up
        ip route add default via 10.0.0.2
        "$1/change-network" "$2"

        """;

    // Debian's own rules begin with a flush, so reading them again is enough.
    private const string Flush = """
        nft flush ruleset
        "$1/change-network" "$2"
        nft list chain ip nexaloak-forwards pass | grep -o drop
        """;

    // The script finds its places in the test's folder, and nobody who would stop services.
    private const string Remove = """
        mount -t tmpfs none /run
        mkdir -p /run/systemd/system /run/bin
        ln -s /bin/true /run/bin/deb-systemd-invoke
        sed "s|/usr/lib/nexaloak|$1|" "$1/debian/prerm" >/run/prerm
        PATH="/run/bin:$PATH" sh /run/prerm remove
        nft list tables
        sysctl -n net.ipv4.conf.wire.forwarding
        """;

    [TestCase("20001 203.0.113.7 443\n20002 203.0.113.8 8443\n", "dnat to th dport map { 20001 : 203.0.113.7 . 443, 20002 : 203.0.113.8 . 8443 }", "")]
    [TestCase("", "delete table ip nexaloak-forwards", "")]
    [TestCase("443 203.0.113.7 443\n", "", "'443 …' is not a valid port forwarding rule.")]
    [TestCase("20001 203.0.113.7 443 } ; flush ruleset\n", "", "'20001 …' is not a valid port forwarding rule.")]
    [TestCase("20001 $(touch taken) 443\n", "", "'20001 …' is not a valid port forwarding rule.")]
    public async Task Only_ways_get_into_the_kernel(string wanted, string set, string complaint)
    {
        using var folder = new TempDirectory();
        string calls = Path.Combine(folder.Path, "calls");
        string bin = Directory.CreateDirectory(Path.Combine(folder.Path, "bin")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "forwards"), wanted);
        Stub("ip", "echo 'default via 10.0.0.1 dev wire'");
        Stub("sysctl", "echo 1");
        Stub("nft", $"[ \"$1\" = list ] && exit 1; cat >>{calls}");

        ProgramResult result = await ProgramRun.RunCommandAsync(["env", $"PATH={bin}:/usr/bin:/bin", Path.Combine(DebianPackage.Sources, "change-network"), folder.Path]);

        string done = await File.ReadAllTextAsync(Path.Combine(folder.Path, "forwards.done"));
        result.Require();
        Assert.That(done, Is.EqualTo($"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(wanted)))}\n{complaint}\n"));
        Assert.That(File.Exists(calls) ? await File.ReadAllTextAsync(calls) : "", set.Length > 0 ? Does.Contain(set) : Is.Empty);

        void Stub(string name, string script)
        {
            string file = Path.Combine(bin, name);
            File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    [TestCase(Flush, "drop", TestName = "A_server_stays_closed_to_all_other_ways_when_somebody_throws_away_its_rules")]
    [TestCase(Remove, "0", TestName = "A_removed_package_leaves_no_way_behind")]
    public async Task The_kernel_has(string change, string left)
    {
        Prerequisites.Root();
        Prerequisites.Program("nft");

        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "forwards"), "20001 203.0.113.7 443\n");
        string said = await DebianPackage.RunAsync("unshare", "--net", "--mount", "bash", "-c", World + change, "world", DebianPackage.Sources, folder.Path);
        Assert.That(said.Trim(), Is.EqualTo(left));
    }
}
