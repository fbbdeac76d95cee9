using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>What people read about a fleet of three.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FleetSummaryTests
{
    private const long Now = FleetBuilder.Time + 600_000;

    private static readonly NodeView View = new()
    {
        Name = "n1",
        Members = ImmutableSortedDictionary.CreateRange([KeyValuePair.Create(1ul, "n1"), KeyValuePair.Create(2ul, "n2"), KeyValuePair.Create(3ul, "n3")]),
        NowUnixMs = Now,
        Term = 1,
        Leader = "n2",
        IsFresh = true,
        LeaderHeardUnixMs = Now,
    };

    private static readonly NodeView Soon = View with { NowUnixMs = FleetBuilder.Time + 10_000 };

    private static readonly NodeView Alone = View with
    {
        Leader = null,
        IsFresh = false,
        LeaderHeardUnixMs = Now - 60_000,
        Sightings = ImmutableDictionary.CreateRange(
        [
            KeyValuePair.Create("n1", new ServiceReport(ServiceState.Up, Now - 90_000)),
            KeyValuePair.Create("n2", new ServiceReport(ServiceState.Down, Now - 50_000)),
        ]),
    };

    private static readonly FoundRecord Found = new("vpn.example.com", "10.0.0.3", "r");
    private static readonly VpnReport Serving = new(VpnServiceState.Running, "V2Ray 4.34.0", 1, "", "");

    private static IEnumerable<TestCaseData> Cases()
    {
        const string NoLeader = "No leader: n1 cannot reach a majority of the 3 voters";
        FleetData well = Build();
        FleetData crashed = Build(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        FleetData hidden = Without(well, 3);
        SummaryCase[] cases =
        [
            new("well", well, View, VerdictLevel.Well, "All well: 3 of 3 servers serve", "n3", ServerState.Healthy, ""),
            new("crashed and out", Without(crashed, 3), View, VerdictLevel.NeedsYou, "n3 has crashed", "n3", ServerState.Crashed, "crashed"),
            new("crashed and held back", crashed with { Domain = new DomainStatus(1, "too few serve", "") }, View, VerdictLevel.NeedsYou,
                "n3 has crashed", "n3", ServerState.Crashed,
                "still in DNS, updates are suspended: too few serve"),
            new("back after a crash", Without(Build(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Reachable)), 3), Soon,
                VerdictLevel.Handled,
                "n3 is being tested", "n3", ServerState.Crashed, "reachable again after a crash: it must stay healthy for a while first"),
            new("silent", Build(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable)), View, VerdictLevel.NeedsYou,
                "The fleet has lost contact with n3", "n3", ServerState.Silent, ""),
            new("service down", Without(Build(FleetBuilder.See(3, ServiceState.Down), FleetBuilder.See(3, ServiceState.Down)), 3), View, VerdictLevel.NeedsYou,
                "The VPN service of n3 is down", "n3", ServerState.Down, "its VPN service is down"),
            new("service back", hidden with { Services = well.Services.Add("n3", ServiceVerdict.None with { IsDown = true }) }, View,
                VerdictLevel.Handled, "n3 is being tested", "n3", ServerState.Down,
                "its VPN service answers again: it must stay healthy for a while first"),
            new("not judged",
                Without(well with { Nodes = well.Nodes.SetItem("n3", well.Nodes["n3"] with { Health = NodeHealth.Unknown }) }, 3), Soon,
                VerdictLevel.Handled, "n3 is being tested", "n3", ServerState.New, "not evaluated yet"),
            new("about to come", hidden, View, VerdictLevel.Handled, "n3 is not in DNS yet", "n3", ServerState.Healthy,
                "about to be published in DNS"),
            new("no listing", hidden with { Domain = DomainStatus.Unknown }, View, VerdictLevel.Handled,
                "n3 is not in DNS yet", "n3", ServerState.Healthy, "the DNS records have not been listed yet"),
            new("failed change", Without(Build(FleetBuilder.Assign(3), Fail("quota reached")), 3), View, VerdictLevel.NeedsYou,
                "DNS cannot be updated", "n3", ServerState.Healthy, "could not be added: quota reached. Next retry at 17:56:40 UTC"),
            new("noted", hidden with { Names = Notes("10.0.0.3", "somebody else's record") }, View, VerdictLevel.NeedsYou,
                "The DNS records of n3 are incorrect", "n3", ServerState.Healthy, "somebody else's record"),
            new("found", well with { Names = new FleetNames { Found = [Found] } }, View, VerdictLevel.NeedsYou,
                "Unmanaged DNS records point to n3", "n3", ServerState.Healthy, ""),
            new("found at a crashed one", Without(crashed, 3) with { Names = new FleetNames { Found = [Found with { IsProxied = true }] } }, View,
                VerdictLevel.NeedsYou, "n3 has crashed; Unmanaged DNS records point to n3", "n3", ServerState.Crashed,
                "in DNS through an unmanaged record, behind Cloudflare's proxy, which does not pass VPN traffic"),
            new("being taken over", hidden with { Names = Notes("10.0.0.3", "by hand") with { Found = [Found with { IsWanted = true }] } }, View,
                VerdictLevel.Handled, "The fleet is adopting the DNS records of n3", "n3", ServerState.Healthy,
                "its record is being adopted"),
            new("document refused", well, View with { Vpn = Serving with { DocumentError = "no site.key" } }, VerdictLevel.NeedsYou,
                "n1 cannot use the latest VPN config", "n1", ServerState.Healthy, ""),
            new("document refused elsewhere", Refused(well), View, VerdictLevel.NeedsYou, "n3 cannot use the latest VPN config",
                "n3", ServerState.Healthy, "runs version 1 of the VPN config instead of version 2"),
            new("document refused by two", Refused(well), View with { Vpn = Serving with { DocumentError = "no site.key" } }, VerdictLevel.NeedsYou,
                "n1 and n3 cannot use the latest VPN config", "n2", ServerState.Healthy, ""),
            new("refused and silent", Refused(Build(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable))), View, VerdictLevel.NeedsYou,
                "The fleet has lost contact with n3", "n3", ServerState.Silent, "runs version 1 of the VPN config instead of version 2"),
            new("no document", well, View with { Vpn = Serving with { State = VpnServiceState.Unconfigured } }, VerdictLevel.NeedsYou,
                "The fleet has no VPN config yet", "n1", ServerState.Healthy, ""),
            new("serving", well, View with { Vpn = Serving }, VerdictLevel.Well, "All well: 3 of 3 servers serve", "n1", ServerState.Healthy, ""),
            new("service ended", well, View with { Vpn = Serving with { State = VpnServiceState.Stopped, ProcessError = "exit code 1" } }, VerdictLevel.Handled,
                "The VPN service of n1 has exited", "n1", ServerState.Healthy, ""),
            new("never reported", well with { Nodes = well.Nodes.Remove("n3") }, View, VerdictLevel.NeedsYou,
                "n3 has never reported", "n3", ServerState.Unknown, "has never reported to the fleet"),
            new("old version", well with { AgreedKinds = [] }, View with { Announcements = Said(1, 2) }, VerdictLevel.NeedsYou,
                "n3 runs an older version", "n3", ServerState.Healthy, ""),
            new("own trouble", well, View with { Trouble = "disk full" }, VerdictLevel.NeedsYou, "n1 reports an error", "n3",
                ServerState.Healthy, ""),
            new("alone, itself", well, Alone, VerdictLevel.NeedsYou, NoLeader, "n1", ServerState.Healthy, "according to its own probe"),
            new("alone, probed", well, Alone, VerdictLevel.NeedsYou, NoLeader, "n2", ServerState.Unknown,
                "port 443 does not answer n1; last known status: healthy since 17:46:40 UTC"),
            new("alone, not probed", well, Alone, VerdictLevel.NeedsYou, NoLeader, "n3", ServerState.Unknown,
                "last known status: healthy since 17:46:40 UTC"),
            new("election", well, Alone with { LeaderHeardUnixMs = Now - 2_000 }, VerdictLevel.Handled,
                "No leader at the moment", "n3", ServerState.Unknown, "last known status: healthy since 17:46:40 UTC"),
            new("leader has moved", well,
                Alone with { Leader = "n2", WaitStarts = Alone.WaitStarts.Add(ObservedWaits.CatchingUp, Now - 15_000) },
                VerdictLevel.NeedsYou, $"The leader n2 is running, but does not answer at {well.Nodes["n2"].Address}", "n1",
                ServerState.Healthy, "according to its own probe"),
            new("catching up", well, Alone with { Leader = "n2" }, VerdictLevel.Handled,
                "n1 is catching up with the fleet", "n3", ServerState.Unknown, "last known status: healthy since 17:46:40 UTC"),
        ];
        return cases.Select(one => new TestCaseData(one).SetArgDisplayNames(one.Name));
    }

    [Test]
    public void A_recovering_server_that_has_stayed_in_DNS_is_not_announced_for_it()
    {
        FleetData fleet = Build();
        fleet = fleet with { Services = fleet.Services.Add("n3", ServiceVerdict.None with { IsDown = true }) };

        Assert.That(FleetSummary.Of(fleet, View).Verdict.Doing, Is.EqualTo("n3 is still in DNS."));
    }

    [TestCase("Version 2 is not in use: The port is taken. Fix the cause.", "Version 2 is not in use: The port is taken. Fix the cause.")]
    [TestCase("A file is missing.", "A file is missing. The port is taken.")]
    [TestCase("", "The port is taken.")]
    public void An_engine_error_is_shown_once(string refusal, string expected) =>
        Assert.That((Serving with { DocumentError = refusal, ProcessError = "The port is taken." }).Error, Is.EqualTo(expected));

    [TestCaseSource(nameof(Cases))]
    public void It_says_who_has_to_act_and_how_each_server_is(SummaryCase expected)
    {
        var summary = FleetSummary.Of(expected.Fleet, expected.View);

        ServerSummary server = summary.Servers.Single(one => one.Name == expected.Server);
        Assert.That((summary.Verdict.Level, summary.Verdict.Headline), Is.EqualTo((expected.Level, expected.Headline)));
        Assert.That((server.State, server.Why), Is.EqualTo((expected.State, expected.Why)));
        Assert.That(summary.Verdict.You, Is.Not.Empty.And.EndsWith("."));
        Assert.That(summary.Servers, Has.Length.EqualTo(3));
    }

    [TestCase("ServiceRestored")]
    [TestCase("Unbanned")]
    [TestCase("Undrained")]
    public void All_is_well_only_since_the_last_server_has_returned(string kind) => Assert.That(
        FleetSummary.Of(Build().WithIncident(Enum.Parse<IncidentKind>(kind), Now - 1, "n2", ""), View).Verdict.SinceUnixMs,
        Is.EqualTo(Now - 1));

    [Test]
    public void A_service_that_never_had_a_config_needs_one_and_no_restart()
    {
        FleetData down = Without(Build(FleetBuilder.See(3, ServiceState.Down), FleetBuilder.See(3, ServiceState.Down)), 3);

        Verdict verdict = FleetSummary.Of(down, View with { Vpn = Serving with { State = VpnServiceState.Unconfigured } }).Verdict;

        Assert.That(verdict.You, Does.Contain("certificate enable --agree").And.Contain("vpn example").And.Not.Contain("again"));
    }

    [Test]
    public void A_silent_server_is_said_to_serve_only_when_most_of_the_others_say_so()
    {
        Command silence = FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable);
        Assert.That(Doing(Build(silence)), Does.Contain("The VPN service of n3 answers."));
        Assert.That(Doing(Build(silence, FleetBuilder.See(3, ServiceState.Down))), Does.Not.Contain("answers"), "one of two says so");
        Assert.That(Doing(Build(silence) with { Reports = FleetData.Empty.Reports }), Does.Not.Contain("answers"), "nobody has said anything yet");

        static string Doing(FleetData fleet) => FleetSummary.Of(fleet, View).Verdict.Doing;
    }

    [Test]
    public void Each_cause_is_a_problem_of_its_own_that_names_its_servers()
    {
        FleetData fleet = Build();
        foreach ((ulong id, string cause) in new[] { (1ul, "No nft"), (2ul, "No wg"), (3ul, "No nft") })
        {
            fleet = fleet with { Mesh = fleet.Mesh with { Members = fleet.Mesh.Members.SetItem(id, MeshMember.Unknown with { Trouble = cause }) } };
        }

        Assert.That(FleetSummary.Of(fleet, View).Problems.Select(problem => problem.Doing), Is.EqualTo(["n1 and n3: No nft.", "n2: No wg."]));
    }

    [Test]
    public void Users_are_sent_to_other_servers_only_if_the_domain_has_any()
    {
        FleetData fleet = Without(Build(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable)), 3);

        Assert.That(FleetSummary.Of(fleet, View).Verdict.Doing, Does.Contain("users are sent to the other servers"));
        Assert.That(
            FleetSummary.Of(Without(Without(fleet, 1), 2), View).Verdict.Doing, Does.Contain("no working server").And.Not.Contain("are sent"));
    }

    [Test]
    public void All_well_says_so_while_only_one_server_votes() => Assert.That(
        FleetSummary.Of(Build(), View with { Members = View.Members.Remove(2).Remove(3) }).Verdict.Headline,
        Is.EqualTo("All well: 3 of 3 servers serve; only n1 votes"));

    [TestCase(ServiceState.Up, "n1 is serving, and is connected to the fleet")]
    [TestCase(ServiceState.Down, "The VPN service of n1 is down")]
    [TestCase(ServiceState.Unknown, "The VPN service of n1 is being tested")]
    public void An_exit_node_says_that_it_serves_only_if_its_own_probe_does(ServiceState seen, string headline) => Assert.That(
        FleetSummary.Of(
            Build(), View with { IsExit = true, StartedUnixMs = Now, Sightings = View.Sightings.Add("n1", new ServiceReport(seen, Now)) })
            .Verdict.Headline,
        Is.EqualTo(headline));

    [Test]
    public void An_exit_node_whose_port_answers_is_not_healthy_while_it_fails_its_end_to_end_check()
    {
        var failing = new ServerChecks { Fault = new CheckFault(CheckStage.Egress, "the target does not respond") };
        FleetData fleet = Build() with { Checks = FleetData.Empty.Checks.Add("n1", failing) };
        NodeView exit = View with { IsExit = true, Sightings = View.Sightings.Add("n1", new ServiceReport(ServiceState.Up, Now)) };

        FleetSummary summary = FleetSummary.Of(fleet, exit);

        Assert.That((summary.Verdict.Level, summary.Verdict.Headline), Is.EqualTo((VerdictLevel.NeedsYou, "n1 fails the egress check")));
        Assert.That(summary.Servers.Single().State, Is.EqualTo(ServerState.Down));
    }

    [TestCase("ban", ServerState.Banned, "n1 is banned: out of reach")]
    [TestCase("held ban", ServerState.Healthy, "n1 is unreachable from some networks, and may be banned")]
    [TestCase("crash", ServerState.Crashed, "n1 is recovering from a crash")]
    [TestCase("closed port", ServerState.Down, "n1 is marked as down by the fleet, although its own probe succeeds")]
    public void An_exit_node_shows_the_faults_that_only_the_fleet_can_detect(string fault, ServerState state, string headline)
    {
        FleetData fleet = Build();
        var ban = new Ban
        {
            Address = FleetBuilder.Address(1),
            State = fault == "ban" ? BanState.Standing : BanState.Held,
            Class = ReachClass.Dark,
            Networks = ["AS64501"],
            SinceUnixMs = Now,
        };
        fleet = fault switch
        {
            "crash" => fleet with { Nodes = fleet.Nodes.SetItem("n1", fleet.Nodes["n1"] with { Health = NodeHealth.Crashed }) },
            "closed port" => fleet with { Services = fleet.Services.SetItem("n1", ServiceVerdict.None with { IsDown = true }) },
            _ => fleet with { Bans = fleet.Bans with { Bans = fleet.Bans.Bans.Add("n1", ban) } },
        };
        FleetData received = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(0, Extract.For(fleet, "n1")))).Fleet;
        NodeView exit = View with { IsExit = true, Sightings = View.Sightings.Add("n1", new ServiceReport(ServiceState.Up, Now)) };

        FleetSummary summary = FleetSummary.Of(received, exit);

        Assert.That((summary.Servers.Single().State, summary.Verdict.Headline), Is.EqualTo((state, headline)));
    }

    [Test]
    public void A_new_VPN_document_is_a_change() => Assert.That(
        FleetSummary.LastChangeUnixMs(Build() with { Vpn = new VpnDocument { Version = 1, Text = "{}", SetUnixMs = Now } }), Is.EqualTo(Now));

    [Test]
    public void Without_a_working_address_the_status_names_a_drained_server([Values] bool isLeaving)
    {
        FleetData fleet = Build(
            FleetBuilder.Agree(),
            new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } },
            isLeaving ? new Command { RemoveNode = new() { Name = "n1", DueUnixMs = Now } } : new() { DrainNode = new() { Name = "n1" } },
            FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Reachable),
            FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Reachable),
            new Command { ReportDomain = new ReportDomain { Frozen = "No working address would be left." } });

        Assert.That(DomainFindings.Of(fleet, View, []).Single().Remedy.Text, Does.Contain("'nexaloak servers undrain n1'"));
        Assert.That(MembershipFindings.Of(fleet, View).Any(finding => finding.Problem.Code == "removal_paused"), Is.EqualTo(isLeaving));
    }

    // Three healthy nodes in the domain, and then what the commands make of them. Those about a service come from n1 and n2 in turn.
    private static FleetData Build(params Command[] commands)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        var listing = new DomainListing();
        listing.Published.AddRange(
            Enumerable.Range(1, 3).Select(node => new PublishedRecord { Address = FleetBuilder.Address(node), Node = $"n{node}", Term = 1 }));
        log.Send(new Command { ReportDomain = new ReportDomain { Listing = listing } });
        ulong proposer = 1;
        foreach (Command command in commands)
        {
            if (command.CompleteOperation is { } complete)
            {
                complete.OperationId = log.State.View.Fleet.Operations.Values.Last().Id;
            }

            CommandReply reply = log.Send(command, command.ReportHealth is null ? 1 : proposer++);
            Assert.That(reply.Accepted, Is.True, reply.Reason);
        }

        return log.State.View.Fleet with { AgreedKinds = CommandKinds.Known };
    }

    private static Command Fail(string error) => FleetBuilder.Failed("", error, Now);

    private static FleetData Without(FleetData fleet, int node) => fleet with { Published = fleet.Published.Remove(FleetBuilder.Address(node)) };

    private static FleetData Refused(FleetData fleet) => fleet with
    {
        Vpn = new VpnDocument { Version = 2, Text = "{}" },
        DocumentUses = fleet.DocumentUses.Add("n2", new DocumentUse(2, "")).Add("n3", new DocumentUse(1, "no site.key on n3")),
    };

    private static FleetNames Notes(string address, string text) => new() { Notes = FleetNames.None.Notes.Add(address, text) };

    private static KindAnnouncements Said(params ulong[] nodes)
    {
        var known = new AnnounceKinds { Kinds = { CommandKinds.Known } };
        return nodes.Aggregate(KindAnnouncements.None, (said, node) => said.With(1, node, known));
    }
}
