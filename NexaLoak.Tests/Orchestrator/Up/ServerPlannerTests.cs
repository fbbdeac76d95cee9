using System.Net;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Up.Preflight;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Up.Samples;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>What <c>nexaloak up</c> makes of the servers' state.</summary>
public sealed class ServerPlannerTests
{
    [Test]
    public void The_first_empty_server_founds_the_fleet() =>
        Assert.That(Plan(NoFleet, Empty(7), Empty(3), Empty(5)), Is.EqualTo("n1 founds, n2 joins, n3 joins"));

    [Test]
    public void An_interrupted_founding_continues_on_the_same_server() =>
        Assert.That(Plan(Unfounded, Empty(2), Empty(1)), Is.EqualTo("n2 joins, n1 founds"));

    [Test]
    public void A_founder_that_has_its_files_is_started_and_not_installed_again() =>
        Assert.That(Plan(Unfounded, Member(1, isActive: false), Empty(2)), Is.EqualTo("n1 starts, n2 joins"));

    [Test]
    public void New_servers_get_free_names_and_members_stay()
    {
        Assert.That(Plan(Fleet(1, 3), Member(1), Empty(2), Member(3), Empty(9)), Is.EqualTo("n1 stays, n2 joins, n3 stays, n4 joins"));
        Assert.That(Plan(Fleet(1, 2, 3), Empty(9)), Is.EqualTo("n4 joins"));
    }

    [Test]
    public void After_a_restore_no_server_gets_the_name_of_a_lost_voter()
    {
        KnownFleet restored = Fleet(9) with { UsedNames = ["n1", "n2", "n3"] };
        Assert.That(Plan(restored, Member(9), Empty(1), Empty(7)), Is.EqualTo("n9 stays, n4 joins, n5 joins"));
    }

    [Test]
    public void Only_a_member_that_never_reported_is_replaced_without_asking()
    {
        Assert.That(Plan(Fleet(1, -2), Member(1), Empty(2)), Is.EqualTo("n1 stays, n2 rejoins"));
        Assert.That(Refusal(Fleet(1, 2), Member(1), Empty(2)), Does.Contain("'nexaloak servers remove n2 --delay 0'"));
    }

    [Test]
    public void A_reinstalled_founder_never_founds_the_fleet_again()
    {
        Assert.That(Refusal(Unfounded with { IsFounded = true }, Empty(1)), Does.Contain("none of its voters answers"));
        Assert.That(Refusal(Unfounded, Empty(1), Member(2)), Does.Contain("none of its voters answers"));
        Assert.That(Plan(Fleet(2, 3), Empty(1), Member(2)), Is.EqualTo("n4 joins, n2 stays"));
    }

    [Test]
    public void Servers_that_do_not_fit_the_directory_are_refused()
    {
        Assert.That(Refusal(NoFleet, Member(1)), Does.Contain("node n1 of the fleet nl-1").And.Contain("--out"));
        Assert.That(
            Refusal(Fleet(1), Member(1), Member(2, cluster: "other")),
            Does.StartWith("h2 is already the node n2 of the fleet other")
        );
        Assert.That(Refusal(Fleet(1), Member(1), Member(2)), Does.StartWith("h2 was removed from the fleet"));
        Assert.That(Refusal(Unfounded, Empty(2)), Does.Contain("begins at 203.0.113.1"));
    }

    [Test]
    public void A_member_is_recognized_by_its_identity_and_not_by_its_address()
    {
        ServerFacts moved = Empty(33, Configuration(2, raftId: 2), "active yes");
        NodeStatus status = Fleet(1, 2).Status!;
        KnownFleet followed = Fleet(1, 2) with
        {
            Status = status with { Servers = [status.Servers![1] with { Address = "203.0.113.33" }] },
        };

        Assert.That(Plan(followed, moved), Is.EqualTo("n2 stays"));
        Assert.That(Plan(Fleet(1, 2), moved, Empty(2)), Is.EqualTo("n2 moves to 203.0.113.33, n3 joins"));
        Assert.That(Refusal(Fleet(1, 2), Empty(2, Configuration(2, raftId: 7))), Does.Contain("was removed"));
    }

    [TestCase("localhost", null, "n1 stays")]
    [TestCase("localhost", "203.0.113.9", "n1 moves to 203.0.113.9")]
    [TestCase("203.0.113.1", null, "n1 stays")]
    [TestCase("203.0.113.9", null, "n1 moves to 203.0.113.9")]
    [TestCase("198.51.100.1", null, "n1 stays")]
    [TestCase("198.51.100.1", "203.0.113.9", "n1 moves to 203.0.113.9")]
    public void A_member_behind_NAT_moves_to_the_named_address_unless_that_is_its_usual_login(string host, string? option, string expected)
    {
        var server = new ServerFacts(host, Output(1, Configuration(1, raftId: 1), "active yes", "address 10.0.0.5"))
        {
            Resolved = IPAddress.TryParse(host, out IPAddress? address) ? [address] : [],
            GivenAddress = option is null ? null : IPAddress.Parse(option),
        };
        Assert.That(Plan(Fleet(1) with { Profile = [new("n1", new(null, "198.51.100.1"))] }, server), Is.EqualTo(expected));
    }

    [Test]
    public void One_machine_or_one_address_is_not_used_twice()
    {
        Assert.That(Refusal(NoFleet, Empty(1), Empty(2, "machine m1")), Does.StartWith("h1 and h2 are the same machine"));
        Assert.That(Refusal(NoFleet, Empty(1), Empty(2, "address 203.0.113.1")), Does.Contain("share the address 203.0.113.1"));
    }

    [TestCase("os-version 11", "Debian 12 or Ubuntu 22.04")]
    [TestCase("os ubuntu\nos-version 20.04", "Debian 12 or Ubuntu 22.04")]
    [TestCase("os rocky\nos-like rhel fedora\nos-name Rocky \e[2J", "h2 runs Rocky  [2J.")]
    [TestCase("cpu-lacks sse4_2\ncpu-lacks popcnt", "lacks sse4_2, popcnt. Ask the provider")]
    [TestCase("free-mib 120", "has 120 MiB free")]
    [TestCase("listener 443 nginx", "TCP port 443 on h2 is in use by nginx")]
    [TestCase("listener 7480", "TCP port 7480 on h2 is in use by another program")]
    [TestCase("service x-ui.service\nlistener 443 xray", "x-ui.service, and port 443 is in use")]
    [TestCase("process outline-ss-serv", "the VPN program outline-ss-serv")]
    [TestCase("old-data /var/lib/nexaloak/raft", "data of an earlier node")]
    [TestCase("ufw-denies 7401", "denies TCP port 7401")]
    [TestCase("busy yes", "Another 'nexaloak up'")]
    public void An_unfit_server_is_refused_with_the_cause(string facts, string cause) =>
        Assert.That(Refusal(NoFleet, Empty(1), Empty(2, facts)), Does.Contain(cause).And.Contain("h2"));

    [Test]
    public void Every_advice_to_empty_a_server_archives_it_first_and_a_live_fleet_is_saved_before_that()
    {
        string foreign = Refusal(NoFleet, Member(1));
        string[] all = [foreign, Refusal(Fleet(1), Member(1), Member(2)), Refusal(NoFleet, Empty(1, "old-data /var/lib/nexaloak/raft"))];

        Assert.That(all, Has.All.Match("&& tar .* /etc/nexaloak /var/lib/nexaloak && rm -rf"));
        Assert.That(foreign, Does.Match("(?s)backup key.*backup schedule.*backup save.*backup inspect.*rm -rf.*--restore"));
    }

    [Test]
    public void The_steps_that_save_a_fleet_are_printed_once_and_are_not_counted_as_problems()
    {
        var obstacles = new Obstacles();
        obstacles.Try(() => ServerPlanner.Plan([Member(1), Member(2)], NoFleet));

        string[] lines = Assert.Throws<OperatorException>(obstacles.RequireNone)!.Message.Split("\n  - ");

        Assert.That(lines[0], Does.StartWith("2 problems"));
        Assert.That(lines[2], Does.EndWith("keep all users and their links:"));
        Assert.That(lines[3..].Select(line => line.Split(',')[0]), Is.EqualTo(Enumerable.Range(1, 6).Select(step => $"step {step}")));
    }

    [Test]
    public void The_port_of_the_reserves_must_be_free_only_if_the_fleet_gets_them([Values("listener", "udp-listener")] string kind)
    {
        ServerFacts server = Empty(1, $"{kind} 2087 cpsrvd");

        Assert.That(Refusal(NoFleet with { GetsReserves = true }, server), Does.StartWith("Port 2087 on h1 is in use by cpsrvd"));
        Assert.That(Plan(NoFleet, server), Is.EqualTo("n1 founds"));
    }

    [TestCase("os-version 13")]
    [TestCase("os-version")]
    [TestCase("os ubuntu\nos-version 24.04")]
    [TestCase("os raspbian\nos-like debian")]
    [TestCase("listener 4430 nginx\nufw yes\nufw-denies 25")]
    public void A_fit_server_is_accepted(string facts) => Assert.That(Plan(NoFleet, Empty(1, facts)), Is.EqualTo("n1 founds"));

    [TestCase("listener 8443 nginx", "Port 8443/tcp on h2 is in use by nginx")]
    [TestCase("udp-listener 2001", "Port 2001/udp on h2")]
    public void A_joining_server_needs_every_port_of_the_config(string facts, string cause) =>
        Assert.That(
            Refusal(Fleet(1) with { ConfigPorts = [new("tcp", 8443, 8443), new("udp", 2000, 2009)] }, Empty(2, facts)),
            Does.StartWith(cause)
        );

    [TestCase(0, -11, "The clock of h2 is 11 s behind")]
    [TestCase(90, 91, "The clock of h2 is 91 s ahead of")]
    [TestCase(30, 35, null)]
    public void Clocks_must_agree(int first, int second, string? problem)
    {
        ServerFacts[] servers =
        [
            new("h1", Output(1)) { ClockOffset = TimeSpan.FromSeconds(first) },
            new("h2", Output(2)) { ClockOffset = TimeSpan.FromSeconds(second) },
        ];
        Assert.That(ServerRequirements.ClockProblemOf(servers), problem is null ? Is.Null : Does.StartWith(problem));
    }

    [TestCase("203.0.113.2", "203.0.113.1 203.0.113.2", "203.0.113.2")]
    [TestCase("10.0.0.5", "10.0.0.5 203.0.113.1", "203.0.113.1")]
    [TestCase("203.0.113.9", "172.31.0.4 172.17.0.1", "203.0.113.9")]
    [TestCase("203.0.113.9", "203.0.113.1", "203.0.113.1")]
    public void The_public_address_is_found(string named, string interfaces, string expected) =>
        Assert.That(PublicAddress.Of(At(named, interfaces)).ToString(), Is.EqualTo(expected));

    [Test]
    public void A_server_without_a_public_address_is_refused() =>
        Assert.That(Refusal(NoFleet, At("100.64.0.1", "192.168.1.2")), Does.Contain("--behind-nat"));

    [Test]
    public void This_machine_has_the_address_that_the_operator_names()
    {
        Assert.That(Refusal(NoFleet, new ServerFacts("localhost", Output(1, "address 10.0.0.5"))), Does.Contain("Name it with --address"));

        var named = new ServerFacts("localhost", Output(1, "address 203.0.113.1")) { GivenAddress = IPAddress.Parse("203.0.113.9") };
        Assert.That(PublicAddress.Of(named).ToString(), Is.EqualTo("203.0.113.9"));
    }

    [TestCase("address6 fd00::1\naddress6 2001:db8::7", "2001:db8::7")]
    [TestCase("address6 fd00::1", null)]
    [TestCase("", null)]
    public void A_public_IPv6_address_is_found(string facts, string? expected) =>
        Assert.That(ServerPlanner.Plan([Empty(1, facts)], NoFleet).Single().Ipv6?.ToString(), Is.EqualTo(expected));

    [Test]
    public void A_package_is_sent_unless_the_server_has_it()
    {
        var package = new ServerPackage("a.deb", "1.0", "amd64");
        Assert.That(ServerPackage.IsNeededOn(Empty(1), package), Is.True);
        Assert.That(ServerPackage.IsNeededOn(Empty(1, "package 0.9"), package), Is.True);
        Assert.That(ServerPackage.IsNeededOn(Empty(1, "package 1.0"), package), Is.False);
        Assert.That(ServerPackage.IsNeededOn(Empty(1, "package 0.9"), package: null), Is.False);
        Assert.That(() => ServerPackage.IsNeededOn(Empty(1), package: null), Throws.Exception.Message.Contains("--package"));
        Assert.That(
            () => ServerPackage.IsNeededOn(Empty(1, "architecture arm64"), package),
            Throws.Exception.Message.Contains("nexaloak_VERSION_arm64.deb")
        );
    }

    private static ServerFacts At(string named, string interfaces) =>
        new("h1", Output(1, [.. interfaces.Split(' ').Select(address => $"address {address}")])) { Resolved = [IPAddress.Parse(named)] };

    private static string Refusal(KnownFleet fleet, params ServerFacts[] servers) =>
        Assert.Throws<OperatorException>(() => ServerPlanner.Plan(servers, fleet))!.Message;

    private static string Plan(KnownFleet fleet, params ServerFacts[] servers) =>
        string.Join(", ", ServerPlanner.Plan(servers, fleet).Select(server => $"{server.Name} {Verb(server)}"));

    private static string Verb(PlannedServer server) =>
        server switch
        {
            { Founds: true } => "founds",
            { IsHalfJoined: true } => "rejoins",
            { IsNew: true } => "joins",
            { IsStopped: true } => "starts",
            { HasMoved: true } => $"moves to {server.Address}",
            _ => "stays",
        };
}
