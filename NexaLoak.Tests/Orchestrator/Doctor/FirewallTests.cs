using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Doctor.Firewall;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>Which rules of ufw and nftables block a port.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FirewallTests
{
    private const string Drop = "policy drop; ct state established,related accept; iif lo accept; meta l4proto { 1, 58 } accept;";

    private static readonly RequiredPort[] Ports =
    [
        new(443, "tcp", "the VPN", IsPublic: true),
        new(7400, "tcp", "Raft"),
        new(7402, "udp", "the mesh"),
    ];

    [TestCase("deny", "22/tcp (OpenSSH)  ALLOW IN  Anywhere", "443 7400 7402")]
    [TestCase("deny", "443,7400,7401/tcp  ALLOW IN  Anywhere  # the fleet", "7402")]
    [TestCase("deny", "7000:8000  LIMIT IN  Anywhere", "443")]
    [TestCase("deny", "443/tcp (v6)  ALLOW IN  Anywhere (v6)", "443 7400 7402")]
    [TestCase("deny", "Anywhere  ALLOW IN  203.0.113.0/24", "443")]
    [TestCase("deny", "203.0.113.1 443/tcp on eth0  ALLOW IN  198.51.100.0/24", "7400 7402")]
    [TestCase("deny", "Anywhere on nexalink3  ALLOW IN  Anywhere\n443  ALLOW OUT  Anywhere", "443 7400 7402")]
    [TestCase("deny", "443  DENY IN  Anywhere\nAnywhere on eth0  ALLOW IN  Anywhere", "443")]
    [TestCase("allow", "7400/tcp  REJECT IN  Anywhere\nAnywhere  DENY IN  198.51.100.7", "7400")]
    public void Ufw_blocks(string policy, string rules, string blocked) =>
        Assert.That(string.Join(' ', Ports.Where(Ufw(policy, rules).Blocks).Select(port => port.Number)), Is.EqualTo(blocked));

    [Test]
    public void Nothing_is_claimed_about_IPv6() =>
        Assert.That(
            FirewallCheck.Evaluate(Ports, isRelay: false, null, null).Text,
            Is.EqualTo("Neither ufw nor nftables filters incoming IPv4 packets.")
        );

    [Test]
    public void An_inactive_ufw_blocks_nothing() =>
        Assert.That(
            FirewallCheck.Evaluate(Ports, isRelay: true, new UfwStatus("Status: inactive\n"), null).State,
            Is.EqualTo(FindingState.Ok)
        );

    [TestCase("Anywhere  ALLOW FWD  Anywhere on nexamesh3", nameof(FindingState.Hint))]
    [TestCase("Anywhere on eth0  ALLOW FWD  Anywhere on eth0", nameof(FindingState.Ok))]
    public void A_relay_needs_a_route_rule(string rule, string state) =>
        Assert.That(FirewallCheck.Evaluate(Ports, isRelay: true, Ufw("allow", rule), null).State.ToString(), Is.EqualTo(state));

    [TestCase("", "", "")]
    [TestCase(Drop + "iifname \"nexalink*\" accept;", "", "443 7400 7402")]
    [TestCase(Drop + "tcp dport { 22, 443, 7000-8000 } counter accept;", "", "7402")]
    [TestCase(Drop + "meta l4proto { tcp, udp } th dport 7400-7402 accept;", "", "443")]
    [TestCase(Drop + "ip saddr 203.0.113.0/24 accept;", "", "443")]
    [TestCase(Drop + "ip6 saddr ::/0 accept; icmp type echo-request accept;", "", "443 7400 7402")]
    [TestCase(Drop + "tcp dport @open accept;", "", "7402")]
    [TestCase(Drop + "iifname \"eth0\" jump other;", "tcp dport 443 accept;", "7400 7402")]
    [TestCase(
        "policy drop; ct state vmap { established : accept, invalid : drop, new : goto other };",
        "udp dport 7402 accept;",
        "443 7400"
    )]
    [TestCase("tcp dport != 443 reject;", "", "7400")]
    [TestCase("tcp dport 443 limit rate over 10/second drop; ip saddr 198.51.100.7 drop;", "", "")]
    [TestCase("jump other;", "ip saddr 203.0.113.2 tcp dport 7400 return; drop;", "443 7402")]
    [Platform(Include = "Linux", Reason = "The real nft loads the rules, in a network namespace of its own.")]
    public async Task Nftables_blocks(string input, string other, string blocked)
    {
        string nft = Prerequisites.Program("nft");
        ProgramResult probe = await ProgramRun.RunCommandAsync(["unshare", "--map-root-user", "--net", nft, "list", "ruleset"]);
        Prerequisites.Require(probe.ExitCode == 0, "namespaces", probe.ErrorText);

        string rules = $$"""
            table inet t {
                set open { type inet_service; elements = { 443, 7400 }; }
                chain other { {{other}} }
                chain input { type filter hook input priority 0; {{input}} }
            }
            """;
        string[] load =
        [
            "--map-root-user",
            "--net",
            "sh",
            "-c",
            """printf '%s\n' "$1" | "$0" -f - && "$0" --json list ruleset""",
            nft,
            rules,
        ];
        var ruleset = new NftRuleset(await CommandOutput.ReadAsync("unshare", load, CancellationToken.None));

        Assert.That(
            string.Join(' ', Ports.Where(port => ruleset.FindBlockingChain(port) == "inet t input").Select(port => port.Number)),
            Is.EqualTo(blocked)
        );
    }

    private static UfwStatus Ufw(string policy, string rules) =>
        new(
            $"""
            Status: active
            Logging: on (low)
            Default: {policy} (incoming), allow (outgoing), deny (routed)
            New profiles: skip

            To                         Action      From
            --                         ------      ----
            {rules}
            """
        );
}
