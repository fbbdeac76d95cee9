using System.Runtime.Versioning;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Packaging.Debian;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>What root makes of a node's wishes, by the script that the package has for that.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class MeshNetworkTests
{
    private const string Key = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

    // Machines with networks of their own, on one wire. What a closed port answers tells whether the firewall let the question through.
    private const string World = """
        set -eu
        mount -t tmpfs none /run
        mkdir /run/netns
        ip link add wire type bridge
        ip link set wire up
        for i in 1 2 3; do
            ip netns add s$i
            ip link add w$i type veth peer name eth netns s$i
            ip link set w$i master wire up
            ip -n s$i link set lo up
            ip -n s$i address add 10.0.0.$i/24 dev eth
            ip -n s$i address add fd00::$i/64 dev eth nodad
            ip -n s$i link set dev eth up
            ip netns exec s$i bash "$1/change-network" "$2/$i" mesh
            tail -n 1 "$2/$i/mesh.done"
        done
        ask() { echo "$1 $2 $(timeout 20 ip netns exec "s$1" bash -c "</dev/tcp/$2" 2>&1 | grep -q refused && echo through || echo stopped)"; }

        """;

    private const string Doors = """
        for port in 22 443 7400 7401 7480; do ask 3 "10.77.0.1/$port"; done
        ask 3 10.77.0.2/443
        ask 2 10.77.0.1/7400
        ask 2 10.77.0.1/22
        """;

    // Debian's own rules begin like that, so reading them again is enough.
    private const string Flush = """
        ip netns exec s1 nft flush ruleset
        ask 3 10.77.0.1/22
        ip netns exec s1 bash "$1/change-network" "$2/1" mesh
        ask 3 10.77.0.1/22
        ask 3 10.77.0.1/443
        """;

    // The script that sets rented servers up, where it installs nothing, and changes this machine's files nowhere.
    private const string SetUp = """
        mkdir "$2/bin" "$2/settings"
        for program in apt-get dpkg dpkg-deb systemctl modprobe sysctl; do
            printf '#!/bin/sh\necho "$0 $*" >>"%s/calls"\n' "$2" >"$2/bin/$program"
            chmod +x "$2/bin/$program"
        done
        touch "$2/rules" "$2/package"
        mount --bind "$2/rules" /etc/nftables.conf
        mount --bind "$2/settings" /etc/sysctl.d
        ip netns exec s1 env PATH="$2/bin:$PATH" NEXALOAK_SERVER=s1 NEXALOAK_PACKAGE="$2/package" NEXALOAK_PORTS="22 443 7401" bash "$1/../Node/Features/Provisioning/set-up" >&2
        grep -o 'install .* wireguard-tools' "$2/calls" | wc -l
        ip netns exec s1 nft list chain inet nexaloak input | grep -o 'policy drop'
        ask 3 10.77.0.1/443
        ask 3 10.77.0.1/22
        """;

    private const string Links = """
        ask 3 10.77.0.1/443
        ask 3 10.77.0.2/443
        ip netns exec s3 wg show nexalink3 endpoints | cut -f 2 | sort
        """;

    [Test]
    [Long]
    public async Task An_exit_finds_no_more_doors_than_its_part_needs() => Assert.That(await AskAsync(Doors), Is.EqualTo(
    [
        "3 10.77.0.1/22 stopped", "3 10.77.0.1/443 through", "3 10.77.0.1/7400 stopped", "3 10.77.0.1/7401 through", "3 10.77.0.1/7480 stopped",
        "3 10.77.0.2/443 through", "2 10.77.0.1/7400 through", "2 10.77.0.1/22 stopped",
    ]));

    [Test]
    [Long]
    public async Task Doors_that_somebody_opened_with_all_rules_are_shut_again() =>
        Assert.That(await AskAsync(Flush), Is.EqualTo(["3 10.77.0.1/22 through", "3 10.77.0.1/22 stopped", "3 10.77.0.1/443 through"]));

    [Test]
    [Long]
    public async Task The_firewall_of_a_rented_server_lets_the_mesh_in() =>
        Assert.That(await AskAsync(SetUp), Is.EqualTo(["1", "policy drop", "3 10.77.0.1/443 through", "3 10.77.0.1/22 stopped"]));

    [Test]
    [Long]
    public async Task Links_go_by_IPv6_as_well() =>
        Assert.That(await AskAsync(Links, usesIpv6: true), Is.EqualTo(["3 10.77.0.1/443 through", "3 10.77.0.2/443 through", "[fd00::1]:7402", "[fd00::2]:7402"]));

    [TestCase("self 1")]
    [TestCase($"self 0 {Key}")]
    [TestCase($"self 1 {Key} up")]
    [TestCase("ports 443,; -")]
    [TestCase($"peer 2 {Key} {Key} $(touch taken):1 0 exit")]
    [TestCase($"peer 2 {Key} {Key} example.com:7402 0 exit")]
    [TestCase($"peer 2 {Key} {Key} 192.0.2.1:7402 0 root")]
    [TestCase("way 2 -batch")]
    [TestCase("link delete eth0")]
    public async Task What_is_no_line_of_a_mesh_changes_nothing(string line)
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "mesh"), $"{line}\n");
        await RunAsync("bash", Path.Combine(DebianPackage.Sources, "change-network"), folder.Path, "mesh");
        Assert.That((await File.ReadAllLinesAsync(Path.Combine(folder.Path, "mesh.done")))[1],
            Is.EqualTo($"'{line}' is not a valid mesh setting.").Or.EndsWith("is missing. Run: apt-get install nftables"));
    }

    // Three servers, of which the last one does not vote, ask each other.
    private static async Task<string[]> AskAsync(string questions, bool usesIpv6 = false)
    {
        Prerequisites.Root();
        Prerequisites.Program("wg");
        Prerequisites.Program("wireguard-go");

        using var folder = new TempDirectory();
        string[][] keys = [.. (await RunAsync("bash", "-c", "for i in 1 2 3; do k=$(wg genkey); echo \"$k $(wg pubkey <<<\"$k\")\"; done")).Select(line => line.Split(' '))];
        FakeLog log = MeshFleet.Of(3);
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        for (int server = 1; server <= 3; server++)
        {
            log.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = $"fd00::{server}" } }, (ulong)server);
            Assert.That(log.Send(new Command { ReportMesh = new ReportMesh { Key = ByteString.FromBase64(keys[server - 1][1]) } }, (ulong)server).Accepted, Is.True);
        }

        FleetData fleet = log.State.View.Fleet;
        for (ulong server = 1; server <= 3; server++)
        {
            MeshSite site = server == 3 ? new("", [443], [], HasIpv6: false, new()) : new("", [443, 7401], [7400, 7480], HasIpv6: false, new());
            Directory.CreateDirectory(Path.Combine(folder.Path, $"{server}"));
            await File.WriteAllTextAsync(Path.Combine(folder.Path, $"{server}", "mesh"), MeshPlan.Of(fleet, server, keys[server - 1][0], site, OwnWays.Of(fleet, server), _ => usesIpv6 ? PlaceKind.Ipv6 : PlaceKind.Ipv4));
        }

        string[] found = await RunAsync("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c", World + questions, "world", DebianPackage.Sources, folder.Path);
        return [.. found.Where(line => line.Length > 0)];
    }

    private static async Task<string[]> RunAsync(params string[] command) => (await ProgramRun.CheckAsync(command)).Split('\n')[..^1];
}
