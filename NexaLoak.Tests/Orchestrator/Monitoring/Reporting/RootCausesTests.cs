using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>A cause absorbs its effects, as the voter n1 sees a fleet of three.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RootCausesTests
{
    private const string BindError = "Failed to start: listen tcp 0.0.0.0:443: bind: address already in use";
    private const string NotListed = "Cloudflare did not list the records: ";
    private const string Refusal = $"{NotListed}HTTP 403. Give the token {DnsErrors.Rights}.";

    private static readonly CheckResult Refused = new("main", "http://first.test/", CheckStage.Authentication, "no user");
    private static readonly CheckResult Expired = new(
        "tls",
        CheckResult.Certificate,
        CheckStage.Certificate,
        "the certificate expired today"
    );

    private static NodeView View =>
        RolloutLog.LeaderView with
        {
            NowUnixMs = FleetBuilder.Time + 50_000,
            Members = RolloutLog.LeaderView.Members.Add(2, "n2").Add(3, "n3"),
        };

    [Test]
    public void No_kind_explains_an_earlier_one() =>
        Assert.That(Enum.GetValues<FindingKind>().Where(cause => RootCauses.EffectsOf(cause).Any(effect => effect < cause)), Is.Empty);

    [TestCase("0.0.0.0:443 cgroup:/system.slice/nginx.service", "'systemctl disable --now nginx.service' on n2")]
    [TestCase("0.0.0.0:443 cgroup:/system.slice/nexaloak-data-plane.service", "'ss -ltunp sport = :443' on n2")]
    [TestCase("0.0.0.0:443 cgroup:/user.slice/session-1.scope", "'ss -ltunp sport = :443' on n2")]
    public async Task A_taken_port_is_one_finding_and_one_alert_on_every_voter(string listener, string remedy)
    {
        FakeLog log = Failing([2], Refused, Refused with { Inbound = "reserve", IsAdvisory = true }, Expired);
        string exit = await PortOwner.ExplainAsync(BindError, new Listing(listener), CancellationToken.None);
        log.Require(new Command { ReportVitals = new() { EngineExit = exit } }, proposer: 2);
        FleetData fleet = log.State.View.Fleet;

        FleetSummary summary = FleetSummary.Of(fleet, View);

        Assert.That(Causes(fleet, View), Is.EqualTo(["port_in_use"]));
        Assert.That(summary.Problems.Count(finding => finding.Cause is not null), Is.EqualTo(3));
        Assert.That((summary.Verdict.Level, summary.Verdict.You), Is.EqualTo((VerdictLevel.NeedsYou, summary.Problems[0].You)));
        Assert.That(Alarms.Of(fleet, View).Single().Text, Does.Contain(remedy));
    }

    [Test]
    public void An_effect_appears_if_it_outlasts_its_cause_or_concerns_another_server()
    {
        FakeLog log = Failing([2], Refused);
        log.Require(new Command { ReportVitals = new() { EngineExit = BindError } }, proposer: 2);
        Alarm cause = Alarms.Of(log.State.View.Fleet, View).Single();
        log.Require(new Command { ReportVitals = new() }, proposer: 2);

        Assert.That(Causes(log.State.View.Fleet, View), Is.EqualTo(["target_check_fails"]));
        Assert.That(cause.Absorbs, Is.EqualTo([Alarms.Of(log.State.View.Fleet, View).Single().Key]));

        log.Require(new Command { ReportVitals = new() { EngineExit = BindError } }, proposer: 3);
        Assert.That(Causes(log.State.View.Fleet, View), Is.EqualTo(["port_in_use", "target_check_fails"]));
    }

    [TestCase(Refusal, new[] { "dns_failing" })]
    [TestCase("The authority is down.", new[] { "dns_failing", "certificate_not_renewed" })]
    public void A_dead_token_explains_the_expired_certificate_only_if_it_stops_the_renewal(string renewalError, string[] causes)
    {
        FleetData fleet = Failing([1, 2, 3], Expired).State.View.Fleet;
        var renewal = new CertificateRenewal { Error = renewalError, Stamp = CertificateRenewal.StampOf(fleet) };
        fleet = fleet with
        {
            Domain = new(1, "", Refusal) { NeedsOperator = true },
            DomainHealth = new(renewal, InactiveZone: null),
        };
        NodeView view = View with { Certificates = [new(CertificateOrigin.Domain, ["vpn.example.com"], FleetBuilder.Time, 1_000_000)] };

        Assert.That(Causes(fleet, view), Is.EqualTo(causes));
        Assert.That(FleetSummary.Of(fleet, view).Problems[0].You, Does.EndWith("run 'nexaloak secrets set cloudflare'."));
    }

    [TestCase(CheckStage.Dns, "http://first.test/a", "Run 'getent hosts first.test' on all servers.")]
    [TestCase(CheckStage.Egress, "http://a;b@first.test:81/a'b", "Run 'curl -v http://first.test:81' on all servers.")]
    [TestCase(CheckStage.Egress, "other://first.test;b/", "Run 'nexaloak doctor' on all servers,")]
    public void A_failed_request_names_the_command_that_repeats_it(CheckStage stage, string target, string remedy) =>
        Assert.That(
            FleetSummary.Of(Failing([2], new CheckResult("main", target, stage, "no data")).State.View.Fleet, View).Verdict.You,
            Does.StartWith(remedy)
        );

    [TestCase(CheckStage.Dns, "Run 'getent hosts first.test' on n2.")]
    [TestCase(CheckStage.Egress, "Run 'curl -v http://first.test' on n2.")]
    public void The_remedy_stays_between_a_passed_check_and_the_leaders_verdict(CheckStage stage, string remedy)
    {
        FleetData fleet = Failing(
            [2],
            new CheckResult("", CheckResult.Engine),
            new CheckResult("main", "http://first.test/")
        ).State.View.Fleet;
        ServerSummary server = FleetSummary.Of(fleet, View).Servers.Single(one => one.Name == "n2");

        Assert.That(CheckFindings.Fault(fleet, server, new CheckFault(stage, "no data")).You, Does.StartWith(remedy));
    }

    // As da78977 stores them.
    [TestCase(NotListed + "api.cloudflare.com can't be reached or closed the connection: No route to host.", "DnsUnreachable", null)]
    [TestCase(NotListed + "api.cloudflare.com did not answer within 10 s.", "DnsUnreachable", null)]
    [TestCase(NotListed + "the certificate of api.cloudflare.com is not valid at the time of this machine's clock, 2028", "Validity", null)]
    [TestCase(
        NotListed + "HTTP 403: did not answer within. Give the token in f Zone:Read and DNS:Edit for zone z",
        "DnsProvider",
        "Create"
    )]
    [TestCase(NotListed + "check www.cloudflarestatus.com. If there is none, give the token Zone:Read and DNS:Edit", "DnsProvider", "If")]
    [TestCase("Cloudflare shows no zone of a.test to the token in f. Give the token Zone:Read and DNS:Edit for that", "DnsProvider", null)]
    [TestCase(NotListed + "HTTP 502: the origin can't be reached.", "DnsProvider", null)]
    public void A_stored_DNS_error_has_its_kind_and_remedy(string error, string kind, string? firstWord) =>
        Assert.That(($"{DnsErrors.KindOf(error)}", DnsErrors.ReplaceToken(error)?.Text.Split(' ')[0]), Is.EqualTo((kind, firstWord)));

    [Test]
    public void A_wrong_clock_explains_dates_but_not_a_dead_token()
    {
        FleetData fleet = Failing([1], Expired).State.View.Fleet;
        FleetData outOfDate = fleet with { Domain = new(1, "", $"Its certificate {DnsErrors.OutOfDate}.") };
        FleetData skewed = fleet with { ClockSkews = fleet.ClockSkews.Add("n1", new ClockSkew(400 * TimeSpan.MillisecondsPerDay, 1)) };

        Assert.That(Causes(outOfDate, View), Is.EqualTo(["clock_wrong"]));
        Assert.That(Causes(skewed with { Domain = outOfDate.Domain }, View), Is.EqualTo(["clock_differs"]));
        Assert.That(
            Causes(skewed with { Domain = new(1, "", Refusal) { NeedsOperator = true } }, View),
            Is.EqualTo(["clock_differs", "dns_failing"])
        );

        NodeView alone = View with { Members = RolloutLog.LeaderView.Members };
        Assert.That(FleetSummary.Of(skewed, alone).Verdict.You, Does.Contain("'systemctl restart nexaloak'"));
    }

    [Test]
    public async Task The_status_and_the_doctor_show_the_cause_and_JSON_marks_its_effects()
    {
        FakeLog log = Failing([2], Refused);
        log.Require(new Command { ReportVitals = new() { EngineExit = BindError } }, proposer: 2);
        FleetSummary summary = FleetSummary.Of(log.State.View.Fleet, View);
        NodeStatus status = Up.Samples.Fleet(1).Status! with
        {
            Verdict = StatusReader.Verdict(summary.Verdict),
            Problems = [.. summary.Problems.Select(StatusReader.Verdict)],
        };
        var text = new StatusText(status, DateTimeOffset.UtcNow, width: null);

        Finding doctor = await new StatusCheck(status).LookAsync(null!, CancellationToken.None);

        Assert.That(status.Problems.Select(problem => problem.AbsorbedBy), Is.EqualTo([null, summary.Verdict.Headline]));
        Assert.That(text.Lines(), Has.One.StartsWith("Needs you: Port 443 of n2").And.None.Contains("authentication"));
        Assert.That(text.Lines(isVerbose: true), Has.One.StartsWith("Effect: The authentication check"));
        Assert.That($"{doctor.State}: {doctor.Text}", Does.StartWith("Wrong: Port 443 of n2").And.Not.Contain("authentication"));
    }

    [Test]
    public void A_restarted_program_leaves_one_incident_once_version_7_is_active([Values] bool isActive)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        log.Require(isActive ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.EditServer));

        foreach (long crashed in (long[])[1, 1, 2])
        {
            log.Require(
                new Command
                {
                    ReportVitals = new() { Crash = "The site failed: It hung.", CrashedUnixMs = crashed },
                }
            );
        }

        Assert.That(
            Story.Of(log.State.View.Fleet, 9).Count(one => one.Outcome == "The site failed: It hung."),
            Is.EqualTo(isActive ? 1 : 0)
        );
    }

    [Test]
    public void A_missing_engine_explains_the_config_that_its_server_cannot_use()
    {
        const string Engine = "Xray 26.7.28";
        FleetData fleet = Failing([]).State.View.Fleet;
        EngineStock stock = EngineStock.From(new ReportEngines { Failed = Engine, Error = "Install it." });
        fleet = fleet with
        {
            Engine = fleet.Engine with { Name = Engine, Stocks = fleet.Engine.Stocks.SetItem("n2", stock) },
            DocumentUses = fleet.DocumentUses.SetItem("n2", DocumentUse.None with { Refusal = "n2 has no engine." }),
        };

        Assert.That(FleetSummary.Of(fleet, View).Problems.Select(finding => finding.Problem.Code), Does.Contain("config_unusable"));
        Assert.That(Causes(fleet, View), Is.EqualTo(["engine_missing"]));
    }

    [Test]
    public void A_fleet_that_was_restored_elsewhere_is_told_to_save_its_users_and_promises_no_record()
    {
        FleetData fleet = Failing([]).State.View.Fleet;
        fleet = fleet with { Published = fleet.Published.Clear(), Domain = new(1, $"Record r1 {DnsErrors.NewerTerm} 9.", "") };

        Assert.That(FleetSummary.Of(fleet, View).Problems.Select(finding => finding.Problem.Code), Does.Contain("not_in_dns_yet"));
        Assert.That(Causes(fleet, View), Is.EqualTo(["dns_suspended"]));
        Assert.That(FleetSummary.Of(fleet, View).Verdict.You, Does.Match("users export.*import that file.*stop this server"));
    }

    [Test]
    public void A_degraded_controller_of_the_asked_node_gives_its_own_remedy()
    {
        NodeView view = View with
        {
            Degraded = View.Degraded.Add("BackupController", 1),
            ControllerErrors = View.ControllerErrors.Add("BackupController", "Repair the target.").Add("Recovered", "An old error."),
        };

        Assert.That(FleetSummary.Of(Failing([]).State.View.Fleet, view).Verdict.You, Does.StartWith("Repair the target. See the error"));
    }

    private static FakeLog Failing(int[] servers, params CheckResult[] results)
    {
        FakeLog log = RolloutLog.Create(3);
        foreach (int server in servers)
        {
            log.Require(new Command { ReportChecks = new() { Results = { results.Select(result => result.ToRecord()) } } }, server);
        }

        return log;
    }

    private static IEnumerable<string?> Causes(FleetData fleet, NodeView view) =>
        FleetSummary.Of(fleet, view).Problems.Where(finding => finding.Cause is null).Select(finding => finding.Problem.Code);

    private sealed class Listing(string line) : IProgramRunner
    {
        public Task<ProgramOutcome> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
            Task.FromResult(new ProgramOutcome(IsSuccess: true, [line]));
    }
}
