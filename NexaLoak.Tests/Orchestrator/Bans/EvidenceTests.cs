using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Probe;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.Url;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using static System.Net.Security.SslPolicyErrors;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>How results reach the fleet while a censor is in the way.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EvidenceTests
{
    private static readonly ReachTarget[] Servers = [new("n1", FleetBuilder.Address(1), 443), new("n2", FleetBuilder.Address(2), 443)];

    [Test]
    public async Task An_observer_that_the_leader_cannot_reach_is_asked_through_the_voter_that_can()
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        log.AddHealthyNodes(3);
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        for (ulong id = 1; id <= 3; id++)
        {
            log.Send(new Command { DescribeNode = new DescribeNode { FleetAddress = $"10.0.0.{id}:7401" } }, id);
        }

        using var blocked = new Line { IsBlocked = true };
        using var open = new Line();
        (ObserverAccess third, _) = Voter(log, "n3", open, new OtherVoters());
        var others = new OtherVoters(async (voter, request) => voter == "n3" ? await third.ObserveAsync(request, default) : null);
        (ObserverAccess leader, IReachSource source) = Voter(log, "n1", blocked, others);

        ReachResult first = (await leader.LookAsync(source, Servers, default))!;
        await leader.LookAsync(source, Servers, default);
        Assert.That(first.Rounds.Single().Sights.Select(sight => sight.Reach), Is.EqualTo([ReachClass.Dark, ReachClass.Ok]));
        Assert.That((first.Error, first.Rounds[0].Network), Is.EqualTo(("", "AS1")));
        Assert.That((blocked.Requests, open.Requests), Is.EqualTo((2, 4)), "the second round does not wait for the blocked leader");

        open.IsBlocked = true;
        Assert.That((await leader.LookAsync(source, Servers, default))!.Error, Does.Contain("No voter reaches it"));
    }

    [Test]
    public async Task Globalping_runs_only_the_comparisons_that_a_failure_leaves_open()
    {
        var fleet = new BannedFleet(2);
        Command failed = fleet.Report("gp/AS64501", ReachClass.Dark, 1, 2);
        fleet.State.Send(failed);
        using var service = new FakeGlobalping();
        int pages = 0;
        service.Result = measurement =>
            measurement.StartsWith("ping", StringComparison.Ordinal) ? """{ "status": "finished", "stats": { "rcv": 3 } }"""
            : ++pages == 2 ? """{ "status": "failed", "rawOutput": "read ECONNRESET" }"""
            : FakeGlobalping.WholePage;
        var source = service.CreateSource();
        ReachTarget[] servers = [.. Servers.Select(server => server with { Domain = "vpn.example.com", Page = "abc" })];
        ReachTarget[] more = [.. ReachTargets.Comparisons(fleet.Fleet, source, servers, [IPEndPoint.Parse("192.0.2.1:443")])];

        ReachRound round = (await source.LookAsync([.. servers, .. more], default))!.Rounds.Single();

        Assert.That(service.Measurements.Skip(2), Is.EqualTo(["http 10.0.0.2", "ping 192.0.2.1"]));
        Assert.That(ReachTargets.SightsOf(round, null).Select(sight => sight.Reach), Is.EqualTo([ReachClass.Ok, ReachClass.Name]));
        Assert.That(ReachTargets.ControlOf(round), Is.EqualTo(ReachClass.Ok));
    }

    [TestCase("""[" 192.0.2.1 ", "192.0.2.2:80", "192.0.2.1:443"]""", "192.0.2.1:443 192.0.2.2:80")]
    [TestCase("\"192.0.2.1\"", "192.0.2.1:443")]
    [TestCase("[]", "")]
    public void The_operator_chooses_the_control_targets(string controls, string expected) =>
        Assert.That(string.Join(' ', Read(controls).Controls), Is.EqualTo(expected));

    [Test]
    public void A_control_target_is_an_IPv4_address(
        [Values("example.com", "192.0.2.1:0", "192.0.2.1:70000", "443", "2001:db8::1")] string text
    ) => Assert.That(() => Read($"[\"{text}\"]"), Throws.TypeOf<OperatorException>().With.Message.Contains("Write it as 192.0.2.1"));

    [TestCase("""{ "controls": "10.0.0.2", "observers": [] }""", "10.0.0.2 is the fleet's server n2")]
    [TestCase("""{ "observers": [{ "name": "a", "url": "http://127.0.0.1/{adress}/{port}" }] }""", "{adress} is not replaced")]
    [TestCase("""{ "observers": [{ "name": "a", "url": "http://127.0.0.1/{address}/{Port}" }] }""", "{Port} is not replaced")]
    [TestCase("""{ "observers": [{ "name": "a", "country": "Iran", "url": "http://127.0.0.1/{address}" }] }""", "not a country code")]
    [TestCase("""{ "countries": ["ir", "Russia"], "observers": [] }""", "'Russia' is not a country code")]
    public void A_mistake_in_a_new_config_is_refused_but_a_stored_config_stays_in_use(string config, string error)
    {
        using var http = new HttpClient();
        var document = new ObservationDocument([new UrlSourceReader(http)]);
        Assert.That(() => document.Read(config, new BannedFleet(2).Fleet), Throws.TypeOf<OperatorException>().With.Message.Contains(error));
        Assert.That(() => document.Read(config), Throws.Nothing);
    }

    [TestCase(nameof(ReachClass.Ok), "AS1 reaches no control target. Set other 'controls'.")]
    [TestCase(nameof(ReachClass.Dark), "")]
    public void A_control_target_that_fails_while_the_servers_answer_is_reported(string server, string warning)
    {
        using var service = new FakeGlobalping();
        ReachTarget control = ReachTargets
            .Comparisons(new BannedFleet(1).Fleet, service.CreateSource(), [], [IPEndPoint.Parse("192.0.2.1:433")])
            .Single();
        ReachSight[] sights =
        [
            new() { Node = "n1", Reach = Enum.Parse<ReachClass>(server) },
            new() { Node = control.Node, Reach = ReachClass.Dark },
        ];
        Assert.That(
            ReachTargets.WithControlWarning(new ReachResult([new ReachRound("a", "AS1", "", sights)])).Warning,
            Is.EqualTo(warning)
        );
    }

    [Test]
    public void Failing_servers_take_turns_on_port_22_and_a_blocked_name_is_compared_on_all()
    {
        var fleet = new BannedFleet(6);
        using var service = new FakeGlobalping();
        ReachTarget[] servers =
        [
            .. fleet.Fleet.Nodes.Values.Select(node => new ReachTarget(node.Name, node.Address, 443) { Page = "abc" }),
        ];

        Assert.That(
            Enumerable.Range(1, 3).SelectMany(round => After(round, ReachClass.Dark, one => one.Port == 22)).ToList(),
            Is.EquivalentTo(servers.Select(one => one.Address))
        );
        Assert.That(After(4, ReachClass.Name, one => one.Domain == PageAddress.OtherName), Has.Length.EqualTo(6));

        string[] After(int round, ReachClass reach, Func<ReachTarget, bool> isCounted)
        {
            Command report = fleet.Report("gp/AS64501", reach, (ulong)round, 1, 2, 3, 4, 5, 6);
            report.ReportReach.ReachesSome = true;
            fleet.State.Send(report);
            return
            [
                .. ReachTargets.Comparisons(fleet.Fleet, service.CreateSource(), servers, []).Where(isCounted).Select(one => one.Address),
            ];
        }
    }

    [Test]
    public void A_probe_confirms_a_change_quickly_and_then_slows_down()
    {
        var pace = new ProbePace(TimeSpan.FromMinutes(1));
        foreach (ReachClass reach in (ReachClass[])[ReachClass.Ok, ReachClass.Dark])
        {
            ReachSight[] sights = [new() { Address = "192.0.2.1", Reach = reach }];
            Assert.That(
                Enumerable.Range(0, 8).Select(_ => pace.After(sights).TotalSeconds).ToList(),
                Is.EqualTo([10, 10, 10, 10, 20, 40, 60, 60])
            );
        }
    }

    [Test]
    public void Under_another_name_a_probe_still_requires_the_fleets_certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=vpn.example.com", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        var page = new PageAddress("vpn.example.com", "abc", true, []);

        Assert.That(page.Trusts(certificate, RemoteCertificateNameMismatch), Is.True);
        Assert.That(page.Trusts(certificate, RemoteCertificateNameMismatch | RemoteCertificateChainErrors), Is.False);
        Assert.That((page with { Name = "go.example.com" }).Trusts(certificate, None), Is.False);
        PageAddress outdated = page with { Name = "go.example.com", Aliases = [page.Name] };
        Assert.That(outdated.Trusts(certificate, RemoteCertificateNameMismatch), Is.True, "the standby name has become the main one");
    }

    private static ObservationPlan Read(string controls) =>
        new ObservationDocument([]).Read($$"""{ "controls": {{controls}}, "observers": [] }""");

    private static (ObserverAccess Access, IReachSource Source) Voter(FakeLog log, string name, Line line, OtherVoters others)
    {
        var secrets = new FakeSecrets();
        secrets.Texts[SecretNames.Observers] =
            """{ "observers": [{ "name": "home", "network": "AS1", "url": "http://127.0.0.1/{address}" }] }""";
        var document = new ObservationDocument([new UrlSourceReader(new HttpClient(line, disposeHandler: false))]);
        var plan = new ObservationPlanReader(secrets, log.State, document, NullLogger<ObservationPlanReader>.Instance);
        var self = new NodeDescription("c1", name, "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        return (new ObserverAccess(plan, log.State, self, others), plan.Current.Sources.Single());
    }

    /// <summary>A voter's line to an observer that does not reach n1. It opens no socket.</summary>
    private sealed class Line : HttpMessageHandler
    {
        private int _requests;

        public bool IsBlocked { get; set; }

        public int Requests => _requests;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _requests);
            string answer = request.RequestUri!.AbsolutePath == "/10.0.0.1" ? "0" : "1";
            return IsBlocked
                ? throw new HttpRequestException("no route")
                : Task.FromResult(new HttpResponseMessage { Content = new StringContent(answer) });
        }
    }
}
