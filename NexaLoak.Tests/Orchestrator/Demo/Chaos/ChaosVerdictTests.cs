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

    [TestCase(Faults.Partition, 100, 165, true)]
    [TestCase(Faults.Partition, 100, 155, false)]
    [TestCase(Faults.Partition, 170, 178, false)]
    [TestCase(Faults.Partition, 140, 250, false)]
    [TestCase(Faults.CutLeader, 100, 195, false)]
    [TestCase(Faults.DpiStall, 100, 195, false)]
    public void A_server_that_serves_may_be_deleted_only_after_a_minute_without_contact(string fault, int from, int to, bool ok)
    {
        ChaosHistory history = WithOutage(Seconds, Seconds);
        history.Deletions.Enqueue(new Deletion(190, "n1", WasRequested: false));
        history.Faults.Enqueue(new FaultPeriod(fault, "n1", "", new Period(from, to)));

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

    [TestCase(1, false)]
    [TestCase(2, false)]
    [TestCase(3, true)]
    public void Only_three_pages_in_a_row_from_the_same_network_end_an_outage(int pages, bool ok)
    {
        var history = new ChaosHistory();
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, "c1", "n1", "n1:443", IsLoaded: true)));
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, "c2", "n1", "n1:443", at % 50 < 2 * pages)));
        Every(5, at => history.Claims.Enqueue(new HealthClaim(at, "n2", IsFleetHealthy: false, ["n1"])));

        Assert.That(HealthCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [Test]
    public void A_server_behind_NAT_is_healthy_while_one_of_its_relays_loads_pages()
    {
        var history = new ChaosHistory();
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, "c1", "n4", "n1:20001", IsLoaded: false)));
        Every(2, at => history.Probes.Enqueue(new PageProbe(at + 0.01, "c1", "n4", "n2:20001", IsLoaded: true)));
        Every(5, at => history.Claims.Enqueue(new HealthClaim(at, "n2", IsFleetHealthy: false, ["n4"])));

        Assert.That(HealthCheck.Judge(history).Ok, Is.True);
    }

    [TestCase(14, true)]
    [TestCase(20, false)]
    public void An_outage_of_all_servers_in_one_network_fails_after_15_s(int seconds, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150);
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, "c1", "n1", "n1:443", at < 50 || at >= 150)));
        Every(2, at => history.Probes.Enqueue(new PageProbe(at, "c1", "n2", "n2:443", at < 60 || at >= 60 + seconds)));

        Assert.That(AccessCheck.Judge(history, Seconds).Ok, Is.EqualTo(ok));
    }

    [TestCase(55, true)]
    [TestCase(65, false)]
    public void A_client_whose_profile_has_only_dead_servers_fails_after_a_minute(int wait, bool ok)
    {
        ChaosHistory history = WithOutage(50, 150);
        AddClient(history, ClientHistory.Xray, wait, "n1:443");

        Assert.That(AccessCheck.Judge(history, Seconds).Ok, Is.EqualTo(ok));
    }

    [TestCase(10, true)]
    [TestCase(12, false)]
    public void Short_waits_may_add_up_to_a_minute_and_a_quarter_of_the_run(int waitOf20Seconds, bool ok)
    {
        ChaosHistory history = WithOutage(Seconds, Seconds);
        var client = new ClientHistory(ClientHistory.Xray, "c1");
        Every(1, at => client.Pages.Enqueue(new ClientPage(at, at, at % 20 >= waitOf20Seconds, ["n1:443"])));
        history.Clients.Enqueue(client);

        Assert.That(AccessCheck.Judge(history, Seconds).Ok, Is.EqualTo(ok));
    }

    [TestCase("", "", 0, false)]
    [TestCase(Faults.CutLeader, "n1", 140, false)]
    [TestCase(Faults.PacketLoss, "n1", 140, false)]
    [TestCase(Faults.Delay, "n1", 140, false)]
    [TestCase(Faults.Partition, "n2", 140, false)]
    [TestCase(Faults.Partition, "n1", 140, true)]
    [TestCase(Faults.Partition, "n1", 50, false)]
    [TestCase(Faults.Partition, "n1", 160, false)]
    [TestCase(Faults.Drain, "n1", 140, true)]
    [TestCase(Faults.Rollout, "", 50, true)]
    [TestCase(Faults.MistypedGroup, "", 140, false)]
    public void A_server_that_loads_every_page_leaves_DNS_only_for_a_recent_cause(string fault, string server, int from, bool ok)
    {
        ChaosHistory history = WithOutage(Seconds, Seconds, publishedUntil: 150);
        history.Faults.Enqueue(new FaultPeriod(fault, server, "", new Period(from, from + 20)));

        Assert.That(DnsCheck.Judge(history).Violations, ok ? Is.Empty : Has.One.EqualTo("n1 left DNS at second 151 while it served"));
    }

    [TestCase(100, Faults.ChatApi, true)]
    [TestCase(50, Faults.ChatApi, false)]
    [TestCase(50, Faults.DnsApi, true)]
    public void An_outage_explains_a_removal_for_a_minute_or_until_the_DNS_provider_is_back(int outageEnds, string fault, bool ok)
    {
        ChaosHistory history = WithOutage(30, outageEnds, publishedUntil: 150);
        history.Faults.Enqueue(new FaultPeriod(fault, "", "", new Period(40, 140)));

        Assert.That(DnsCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(34, true)]
    [TestCase(60, false)]
    public void DPI_excuses_35_s_at_most(int seconds, bool ok)
    {
        ChaosHistory history = WithOutage(50, 50 + seconds);
        history.Faults.Enqueue(new FaultPeriod(Faults.DpiStall, "n1", "", new Period(50, 50 + seconds)) { Addresses = ["n1"] });
        AddClient(history, ClientHistory.Xray, seconds, "n1:443 n2:443");
        Every(1, at => history.Clients.Single().Routes.Enqueue(new ClientRoute(at, "n1:443")));

        Assert.That(FailoverCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    [TestCase(Seconds, true)]
    [TestCase(40, false)]
    public void DPI_excuses_an_entry_by_name_only_while_DNS_has_the_stalled_server(int publishedUntil, bool ok)
    {
        ChaosHistory history = WithOutage(50, 80, publishedUntil);
        history.Faults.Enqueue(new FaultPeriod(Faults.DpiStall, "n1", "", new Period(50, 80)) { Addresses = ["n1"] });
        AddClient(history, ClientHistory.Xray, 30, "n2:443");
        Every(1, at => history.Clients.Single().Routes.Enqueue(new ClientRoute(at, ChaosHistory.ByName)));

        Assert.That(FailoverCheck.Judge(history).Ok, Is.EqualTo(ok));
    }

    // n2 loads 100 pages. n1 loads its 75th and last page at second 148.
    [TestCase(154, Faults.ChatApi, true)]
    [TestCase(153, Faults.ChatApi, false)]
    [TestCase(125, Faults.Partition, true)]
    [TestCase(124, Faults.Partition, false)]
    public void A_server_that_leaves_loses_only_the_traffic_that_it_could_not_report(int countedPages, string fault, bool ok)
    {
        ChaosHistory history = WithOutage(150, Seconds);
        history.Deletions.Enqueue(new Deletion(190, "n1", WasRequested: true));
        history.Faults.Enqueue(new FaultPeriod(fault, fault == Faults.Partition ? "n1" : "", "", new Period(90, 130)));
        var final = new FinalState([], (long)countedPages * ChaosHistory.PageBytes, 0, 0, 0, 0);

        Assert.That(AccountingCheck.JudgeTraffic(history, final).Ok, Is.EqualTo(ok));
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

    [TestCase("2026/01/02 03:04:05.678901 from tcp:127.0.0.1:59858 accepted tcp:website.example.com:80 [proxy-01]", "proxy-01")]
    [TestCase("2026/01/02 03:04:05.678901 from tcp:127.0.0.1:59858 accepted tcp:example.com:80 [step-02 -> proxy-02]", "proxy-02")]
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
