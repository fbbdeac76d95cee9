using System.Text.Json;
using System.Xml.Linq;
using NexaLoak.Orchestrator.Demo.Chaos;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Observers;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Chaos.Verdicts;
using NexaLoak.Orchestrator.Demo.Events;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Chaos;

/// <summary>Each verdict on histories of 200 s that violate it, and on similar ones that do not.</summary>
public sealed class ChaosVerdictTests
{
    private const int Seconds = 200;
    private const double Never = double.PositiveInfinity;

    [TestCase(200, false, "", false)]
    [TestCase(200, false, Faults.PauseNode, false)]
    [TestCase(200, false, Faults.CutInbound, false)]
    [TestCase(200, false, Faults.Partition, true)]
    [TestCase(200, true, "", true)]
    [TestCase(100, false, "", true)]
    public void Only_a_server_that_fails_or_that_the_operator_replaces_may_be_deleted(
        int servesUntil,
        bool wasRequested,
        string fault,
        bool ok
    )
    {
        ChaosHistory history = WithOutage(servesUntil, Seconds);
        history.Deletions.Enqueue(new Deletion(190, "n1", wasRequested));
        history.Faults.Enqueue(new FaultPeriod(fault, "n1", "", new Period(100, 195)));

        Assert.That(DeletionCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(150, false)]
    [TestCase(175, true)]
    public void A_server_that_has_recovered_is_healthy_after_30_s(int recovers, bool ok)
    {
        ChaosHistory history = WithOutage(20, recovers);
        history.Deletions.Enqueue(new Deletion(190, "n1", WasRequested: false));

        Assert.That(DeletionCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(105, true)]
    [TestCase(120, false)]
    public void A_server_may_be_shown_as_healthy_for_60_s_of_its_outage(int shownUntil, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150);
        Every(5, at => history.Claims.Enqueue(new HealthClaim(at, "n2", IsFleetHealthy: false, at <= shownUntil ? ["n1", "n2"] : ["n2"])));

        Assert.That(HealthCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(Faults.CutEgress)]
    [TestCase(Faults.Ban)]
    public void A_node_must_notice_its_own_outage(string fault)
    {
        ChaosHistory history = WithOutage(50, 150);
        history.Faults.Enqueue(new FaultPeriod(fault, "n1", "", new Period(50, 150)));
        Every(5, at => history.Claims.Enqueue(new HealthClaim(at, "n1", IsFleetHealthy: false, ["n1"])));

        Assert.That(HealthCheck.Judge(history).Ok, Is.False);
    }

    [TestCase("healthy", null, true)]
    [TestCase("healthy", "unchecked: the protocol is not supported", true)]
    [TestCase("healthy", "failed check: egress", true)]
    [TestCase("healthy", "in other words", false, "AS64501")]
    [TestCase("banned", null, false)]
    public void Only_a_suspected_ban_qualifies_the_state_healthy(string state, string? reason, bool isClaim, params string[] blockedFrom)
    {
        JsonElement row = JsonSerializer.SerializeToElement(
            new
            {
                state,
                reason,
                blockedFrom,
            }
        );

        Assert.That(FleetMonitor.IsShownAsHealthy(row), Is.EqualTo(isClaim));
    }

    [TestCase(70, true)]
    [TestCase(Seconds, false)]
    public void A_healthy_fleet_has_no_dead_address_in_DNS(int publishedUntil, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150, publishedUntil);
        Every(5, at => history.Claims.Enqueue(new HealthClaim(at, "n2", IsFleetHealthy: true, [])));

        Assert.That(HealthCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(14, "n1:443 n2:443", true)]
    [TestCase(17, "n1:443 n2:443", false)]
    [TestCase(90, "n1:443", true)]
    [TestCase(Seconds, "n1:443 n2:443", false)]
    public void A_client_may_wait_15_s_while_a_server_in_its_profile_serves(int wait, string profile, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150);
        AddClient(history, ClientHistory.Xray, wait, profile);

        Assert.That(FailoverCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(ClientHistory.Xray, "n1:443", 40, true)]
    [TestCase(ClientHistory.SingBox, "n1:20001", 40, true)]
    [TestCase(ClientHistory.Xray, "n1:443", 60, false)]
    [TestCase(ClientHistory.Xray, "n3:443", 40, false)]
    [TestCase(ClientHistory.SingBox, "n3:443", 22, false)]
    [TestCase(ClientHistory.Phone, null, 40, false)]
    public void DPI_excuses_only_the_time_in_which_an_app_uses_the_stalled_server(string app, string? route, int wait, bool ok)
    {
        ChaosHistory history = WithOutage(50, 90);
        history.Faults.Enqueue(new FaultPeriod(Faults.DpiStall, "n1", "", new Period(50, 90)) { Addresses = ["n1"] });
        AddHang(history, ChaosHistory.DpiNetwork, "n1:443", 40);
        AddClient(history, app, wait, "n1:443 n2:443 n3:443");
        if (route is not null)
        {
            Every(1, at => history.Clients.Single().Routes.Enqueue(new ClientRoute(at, route)));
        }

        ChaosVerdict verdict = FailoverCheck.Judge(history);

        Assert.That((verdict.Ok, verdict.KnownLimits.Count), Is.EqualTo((ok, ok ? 1 : 0)));
    }

    [TestCase(ClientHistory.SingBox, "n1:443", 40, 30, true)]
    [TestCase(ClientHistory.SingBox, "n1:443", 40, 31, false)]
    [TestCase(ClientHistory.SingBox, "n1:443", 6, 21, true)]
    [TestCase(ClientHistory.SingBox, "n1:443", 6, 22, false)]
    [TestCase(ClientHistory.SingBox, "n1:443", 2, 16, false)]
    [TestCase(ClientHistory.SingBox, "n3:443", 40, 22, false)]
    [TestCase(ClientHistory.Xray, "n1:443", 40, 22, false)]
    public void A_member_that_hangs_excuses_sing_box_for_one_probe_timeout_at_most(string app, string hung, int seconds, int wait, bool ok)
    {
        ChaosHistory history = WithOutage(50, 90);
        AddHang(history, "c1", hung, seconds);
        AddClient(history, app, wait, "n1:443 n2:443");

        ChaosVerdict verdict = FailoverCheck.Judge(history);

        Assert.That((verdict.Ok, verdict.KnownLimits.Count), Is.EqualTo((ok, ok ? 1 : 0)));
    }

    [TestCase("2026/01/02 03:04:05.678901 from tcp:127.0.0.1:59858 accepted tcp:website.example.com:80 [server-2]", "server-2")]
    [TestCase("INFO[0004] [\e[38;5;34m3646022377\e[0m 1ms] outbound/vless[DE n1 2]: outbound connection to example.com:80", "DE n1 2")]
    [TestCase("INFO[0004] outbound/vless[DE n1]: outbound connection to example.com:80", "")]
    public void An_apps_log_names_the_outbound_of_a_request_but_not_of_a_probe(string line, string tag)
    {
        Assert.That(ProfileApp.FindOutbound(line), Is.EqualTo(tag));
    }

    [Test]
    public void A_violation_names_the_time_for_which_the_judge_itself_stalled()
    {
        ChaosHistory history = WithOutage(50, 150);
        AddClient(history, ClientHistory.Phone, 20, "n2:443");
        history.Stalls.Enqueue(new Period(45, 58));

        Assert.That(
            FailoverCheck.Judge(history).Violations.Single(),
            Does.Contain("20.0 s from second 50 (the judge stalled for 8.0 s of it)")
        );
    }

    [Test]
    public void Availability_is_the_share_of_time_without_a_wait_and_of_DNS_answers_that_serve()
    {
        ChaosHistory history = WithOutage(50, 150, publishedUntil: 69);
        AddClient(history, ClientHistory.Phone, 10, "n1:443 n2:443");

        Assert.That(Availability.Of(history.Clients.Single(), Seconds), Is.EqualTo(new ClientAvailability("phone in c2", 95, 190, 10)));
        Assert.That(Availability.OfDns(history, Seconds), Is.EqualTo(100.0 * (270 - 21) / 270).Within(0.01));
    }

    [TestCase(4, 2, true)]
    [TestCase(4, 1, false)]
    [TestCase(4, 0, false)]
    [TestCase(4, 9, false)]
    [TestCase(5.5, 1, true)]
    [TestCase(Never, 1, true)]
    [TestCase(Never, 2, true)]
    public void A_read_sees_the_last_acknowledged_write_or_one_that_is_still_open(double secondWriteEnds, long seen, bool ok)
    {
        var history = new ChaosHistory();
        history.Operations.Enqueue(new UserOperation(5, 6, "anna note", IsWrite: false, seen));
        history.Operations.Enqueue(new UserOperation(1, 2, "anna note", IsWrite: true, 1));
        history.Operations.Enqueue(new UserOperation(3, secondWriteEnds, "anna note", IsWrite: true, 2));
        history.Operations.Enqueue(new UserOperation(3, 4, "anna quota", IsWrite: false, 0));

        Assert.That(ChangeCheck.Judge(history).Violations, ok ? Is.Empty : Has.One.StartWith("anna note is not linearizable: "));
    }

    [Test]
    public void A_run_without_an_acknowledged_change_proves_nothing()
    {
        Assert.That(ChangeCheck.Judge(new ChaosHistory()).Ok, Is.False);
    }

    [TestCase(2, 2, 3, true)]
    [TestCase(2, 1, 3, false)]
    [TestCase(1, 2, 3, false)]
    [TestCase(2, 2, 4, true)]
    [TestCase(2, 2, 5, false)]
    public void The_provider_bills_only_known_servers_within_the_limit(int billed, int managed, int peak, bool ok)
    {
        Assert.That(AccountingCheck.JudgeBill(new FinalState([], 0, billed, managed, peak, MaxServers: 3)).Ok, Is.EqualTo(ok));
    }

    [TestCase(150, false, true)]
    [TestCase(149, false, false)]
    [TestCase(145, true, true)]
    [TestCase(144, true, false)]
    [TestCase(202, false, false)]
    public void Every_page_is_counted_once_except_those_just_before_a_kill(int countedPages, bool wasKilled, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150);
        history.Faults.Enqueue(new FaultPeriod(wasKilled ? Faults.Kill : Faults.PauseServer, "n1", "", new Period(50, 150)));
        var final = new FinalState([], (long)countedPages * ChaosHistory.PageBytes, 0, 0, 0, 0);

        Assert.That(AccountingCheck.JudgeTraffic(history, final).Ok, Is.EqualTo(ok));
    }

    [Test]
    public void The_chart_is_XML_that_shows_faults_outages_and_waits()
    {
        ChaosHistory history = WithOutage(50, 150);
        AddClient(history, ClientHistory.Xray, 10, "n2:443");
        history.Faults.Enqueue(new FaultPeriod(Faults.Kill, "n1", "", new Period(50, 150)));
        history.Faults.Enqueue(new FaultPeriod(Faults.Drain, "n1", "409 <b> & 'c'", new Period(60, 70)));

        var chart = XDocument.Parse(TimelineChart.Draw(history, "seed 1", Seconds));

        Assert.That(
            chart.Descendants().Where(element => element.Name.LocalName == "title").Select(title => title.Value),
            Is.SupersetOf(
                (string[])
                    [
                        "kill: 100.0 s from second 50",
                        "drain 409 <b> & 'c': 10.0 s from second 60",
                        "loads no page: 98.0 s from second 50",
                        "no page has arrived yet: 2.0 s from second 148",
                        "waits: 10.0 s from second 50",
                    ]
            )
        );
        Assert.That(XDocument.Parse(TimelineChart.Draw(new ChaosHistory(), "interrupted", 0)).Root!.Name.LocalName, Is.EqualTo("svg"));
    }

    // n2 always serves and is always in DNS.
    private static ChaosHistory WithOutage(int from, int to, int publishedUntil = Seconds)
    {
        var history = new ChaosHistory();
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, ChaosHistory.DpiNetwork, "n1", "n1:443", at < from || at >= to)));
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, ChaosHistory.DpiNetwork, "n2", "n2:443", IsLoaded: true)));
        Every(1, at => history.Dns.Enqueue(new DnsSample(at, at <= publishedUntil ? ["n1:443", "n2:443"] : ["n2:443"])));
        return history;
    }

    // It begins at second 50.
    private static void AddHang(ChaosHistory history, string network, string endpoint, int seconds)
    {
        for (int at = 50; at < 50 + seconds; at += ChaosHistory.ProbeSeconds)
        {
            history.Probes.Enqueue(new PageProbe(at, network, endpoint.Split(':')[0], endpoint, IsLoaded: false) { HasHung = true });
        }
    }

    // Its wait begins at second 50.
    private static void AddClient(ChaosHistory history, string app, int wait, string profile)
    {
        var client = new ClientHistory(app, ChaosHistory.DpiNetwork);
        Every(1, at => client.Pages.Enqueue(new ClientPage(at, at, at < 50 || at >= 50 + wait, profile.Split(' '))));
        history.Clients.Enqueue(client);
    }

    private static void Every(int seconds, Action<int> record)
    {
        for (int at = 0; at < Seconds; at += seconds)
        {
            record(at);
        }
    }
}
