using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>What the status says when an added path fails.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FurtherPathTests
{
    private const string Request = "http://target.test/";
    private const string Path = "in, path 2";
    private const long Now = 10 * TimeSpan.MillisecondsPerMinute;

    [TestCase("'port': 8443", Request, "Start your own proxy on port 8443")]
    [TestCase("'serverName': 'other.test'", CheckResult.Certificate, "Remove the path")]
    [TestCase("'fingerprint': 'safari'", Request, "Remove the path")]
    public void A_path_that_fails_alone_gives_one_finding_with_its_ID_and_no_server_is_down(string setting, string target, string remedy)
    {
        foreach (bool isReserve in (bool[])[true, false])
        {
            CheckResult failure = Failed(Path, target) with { IsAdvisory = isReserve };
            FleetData fleet = WithResults(Of(setting, isReserve), [Passed("in", target), failure], "n1", "n2");
            string id = PathFleet.LinksOf(fleet)[1].Path.ToId();

            Verdict finding = FindingsOf(fleet).Single();

            Assert.That(finding.Headline, Is.EqualTo($"The path {id} of the inbound in fails on n1 and n2"));
            Assert.That(finding.You, Does.StartWith(remedy).And.Contain($"'nexaloak vpn paths remove {id}'"));
            Assert.That(CheckFindings.LastingFailure(fleet, "n1", Now), Is.Null);
            Assert.That(IsDead(fleet), Is.True);
        }
    }

    [Test]
    public void A_path_that_works_on_one_server_keeps_its_link()
    {
        FleetData fleet = WithResults(Of("'port': 8443"), [Passed("in", Request), Failed(Path, Request)], "n2");

        Assert.That(FindingsOf(fleet).Single().Headline, Does.EndWith("fails on n2"));
        Assert.That(IsDead(fleet), Is.False);
    }

    [Test]
    public void A_failure_of_the_inbound_is_not_blamed_on_its_path()
    {
        FleetData fleet = WithResults(Of("'port': 8443"), [Failed("in", Request), Failed(Path, Request)], "n1", "n2");

        Assert.That(FindingsOf(fleet).Select(finding => finding.Problem.Code), Is.EqualTo(["target_check_fails"]));
        Assert.That(IsDead(fleet), Is.False);
    }

    [Test]
    public void A_closed_port_of_its_proxy_is_not_blamed_on_a_firewall([Values] bool isReserve)
    {
        FleetData fleet = Of("'port': 8443", isReserve);
        fleet = fleet with { Paths = fleet.Paths.SetItem("n1", ServerPaths.None.WithClosed(["8443/tcp"])) };

        Assert.That(FindingsOf(fleet).Single().Doing, Does.Contain("port 8443/tcp is closed from outside"));
        Assert.That(PathReview.Notes(fleet, PathFleet.LinksOf(fleet)).Select(advice => advice.Id), Has.None.EqualTo("closed-ports"));
    }

    private static FleetData Of(string setting, bool isReserve = true) =>
        PathFleet.Of(
            servers: 2,
            PathFleet.Config(
                "'tag': 'in', 'port': 443, 'streamSettings': { 'security': 'tls' }, "
                    + $"'nexaloak': {{ 'paths': [{{}}, {{ {setting}, 'reserve': {(isReserve ? "true" : "false")} }}] }}"
            )
        );

    private static CheckResult Passed(string check, string target) => new(check, target, CheckStage.None);

    private static CheckResult Failed(string check, string target) => new(check, target, CheckStage.Handshake, "it is refused");

    private static FleetData WithResults(FleetData fleet, CheckResult[] results, params string[] servers) =>
        fleet with
        {
            Checks = fleet.Checks.SetItems(servers.Select(name => KeyValuePair.Create(name, new ServerChecks { Results = [.. results] }))),
        };

    private static bool IsDead(FleetData fleet) => FurtherPaths.IsDead(fleet, PathFleet.LinksOf(fleet)[1].Server!, Now);

    private static Verdict[] FindingsOf(FleetData fleet)
    {
        NodeView view = new PathStatus(new OfferedPaths(PathFleet.SetupOf)).AddToView(
            RolloutLog.LeaderView with
            {
                NowUnixMs = Now,
            },
            fleet
        );
        return [.. view.PathFindings, .. CheckFindings.Of(fleet, Now, ServerReview.Fresh(fleet, view with { NowUnixMs = 0 }))];
    }
}
