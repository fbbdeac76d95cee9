using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What the fleet concludes from stalls.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class StallReportTests
{
    private readonly BannedFleet _fleet = new();
    private readonly ConnectionCensus _census = new(NetworkTable.None);

    // Its good connections are from before the freeze.
    private static NetworkUse Frozen =>
        new()
        {
            Network = "AS1",
            Clients = 4,
            Good = 90,
            FrozenClients = 3,
            ProbePadding = 40_000,
        };

    private IEnumerable<string> Findings => StallFindings.Of(_fleet.Fleet, FleetBuilder.Time).Select(finding => finding.Problem.Text);

    private IEnumerable<string> Accused =>
        ConnectionSource
            .Look(
                _fleet.Fleet,
                [.. _fleet.Fleet.Nodes.Values.Select(node => new ReachTarget(node.Name, node.Address, 443))],
                FleetBuilder.Time
            )
            .SelectMany(round => round.Sights.Select(sight => sight.Node));

    [Test]
    public void Stalls_on_all_servers_are_a_finding_and_no_ban()
    {
        Report(1, Frozen);
        Report(2, Frozen);

        Assert.That(Findings, Is.EqualTo(["TCP connections from AS1 stall on n1 and n2"]));
        Assert.That(Accused, Is.Empty);
    }

    [Test]
    public void Stalls_replace_the_guess_at_why_users_are_on_reserves()
    {
        var guess = new Verdict(VerdictLevel.NeedsYou, "A blocked name", 0, "", "");
        NodeView view = RolloutLog.LeaderView with { NowUnixMs = FleetBuilder.Time, BlockedPath = guess };
        Assert.That(Problems(), Has.One.EqualTo(guess.Headline));

        Report(1, Frozen);

        Assert.That(Problems(), Has.None.EqualTo(guess.Headline).And.One.Contain("stall on n1"));

        string[] Problems() => [.. FleetSummary.Of(_fleet.Fleet, view).Problems.Select(problem => problem.Headline)];
    }

    [Test]
    public void The_advice_begins_with_what_Hysteria2_lacks()
    {
        Report(1, Frozen);
        NodeView view = RolloutLog.LeaderView with { NowUnixMs = FleetBuilder.Time, RemedyForUdp = "Open UDP." };

        Assert.That(
            FleetSummary.Of(_fleet.Fleet, view).Problems.Select(problem => problem.You),
            Has.One.StartsWith("Open UDP. Have those")
        );
    }

    [Test]
    public void Stalls_on_one_server_count_toward_its_ban_although_the_apps_have_left_it()
    {
        Report(1, Frozen);
        Report(2, new NetworkUse(Frozen) { FrozenClients = 0 });

        Assert.That(Findings, Is.Empty);
        Assert.That(Accused, Is.EqualTo(["n1"]));
    }

    [TestCase(0, ExpectedResult = 0)]
    [TestCase(6_000, ExpectedResult = 1)]
    public int Users_of_plain_links_cause_the_finding_unless_all_stalled_at_once(int intervalMs)
    {
        for (int port = 1; port <= 30; port++)
        {
            var source = new IPEndPoint(IPAddress.Parse("10.1.2.3"), port);
            _census.Add(
                [
                    new TcpConnection(source)
                    {
                        Backoff = 3,
                        Unconfirmed = 9,
                        SilentMs = 4_000,
                    },
                ],
                port * intervalMs
            );
        }

        Report(1);
        return Findings.Count();
    }

    [Test]
    public void An_exit_node_learns_of_a_freeze_but_not_of_its_network()
    {
        Assert.That(Extract.For(_fleet.Fleet, "n2").Bans.Uses, Is.Empty);

        Report(1, Frozen);

        Assert.That(Stalls.PaddingIn(Extract.For(_fleet.Fleet, "n2")), Is.EqualTo(new Dictionary<string, uint> { ["*"] = 40_000 }));
    }

    private void Report(ulong server, params NetworkUse[] uses)
    {
        ReportConnections report = ConnectionReports.Next(new ReportConnections(), _census, uses, FleetBuilder.Time);
        Assert.That(_fleet.State.Send(new Command { ReportConnections = report }, server).Accepted, Is.True);
    }
}
