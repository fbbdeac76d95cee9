using Google.Protobuf;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.Membership;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NexaLoak.Tests.Orchestrator.Vpn.Paths;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Edge;

/// <summary>How the fleet treats an entry server. n1 votes, n2 and n3 are exit nodes, and n4 has joined as an entry server.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class EntryServerTests
{
    private const string Uuid = "7d1f2c9a-52b0-4c11-8a3e-6f9b0c2d4e51";

    private readonly FakeLog _log = new();

    public EntryServerTests()
    {
        _log.Send(FleetBuilder.Agree());
        _log.AddHealthyNodes(3);
        Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        var anna = new UserRecord
        {
            Name = "anna",
            Id = Uuid,
            Token = Guid.Empty.ToString(),
        };
        Send(new Command { SaveUsers = new SaveUsers { Users = { anna } } });
        Send(new Command { OfferEntryJoin = MembershipTests.Offer().OfferJoin });
        Send(MembershipTests.Join("key", 4));
        Send(FleetBuilder.Judge(4, NodeHealth.Healthy, ControlState.Reachable));
    }

    private FleetData Fleet => _log.State.View.Fleet;

    private FleetUser Anna => Fleet.Users.Users["anna"];

    [TestCase("n4", false)]
    [TestCase("n3", true)]
    public void Only_an_exit_is_sent_users_keys_and_the_config(string server, bool isSent)
    {
        var view = new FleetView(1, Fleet with { Vpn = Fleet.Vpn with { Version = 1, Text = "the template" } });

        SessionNews news = Feed(server).Next(view)!;

        string sent = news.ToByteString().ToString(System.Text.Encoding.Latin1);
        string[] parts = [Uuid, "the certificate", "the template", "the key", "the values"];
        Assert.That(parts.Select(sent.Contains), Has.All.EqualTo(isSent));
    }

    [Test]
    public void A_running_session_loses_its_users_and_gets_them_back()
    {
        ExtractFeed feed = Feed("n3");
        feed.Next(_log.State.View);

        Send(SetEntry("n3", isEntry: true));
        SessionNews without = feed.Next(_log.State.View)!;
        Send(SetEntry("n3", isEntry: false));
        SessionNews with = feed.Next(_log.State.View)!;

        Assert.That((without.Users.Removed.Count, without.Secrets.Count, without.DomainTls), Is.EqualTo((1, 0, "")));
        Assert.That((with.Users.Saved.Count, with.Secrets[SecretNames.DomainTls]), Is.EqualTo((1, "the certificate")));
    }

    [Test]
    public void It_forwards_to_banned_exits_too_but_not_to_drained_ones_or_other_entries()
    {
        Send(
            new Command
            {
                SettleBan = new SettleBan { Name = "n1", IsBanned = true },
            }
        );
        Assert.That(Backends(), Is.EqualTo(["10.0.0.1:443", "10.0.0.2:443", "10.0.0.3:443"]));

        Send(new Command { DrainNode = new DrainNode { Name = "n2" } });
        Send(SetEntry("n3", isEntry: true));
        Assert.That(Backends(), Is.EqualTo(["10.0.0.1:443"]));

        IEnumerable<string> Backends()
        {
            FleetData sent = FleetSnapshotCodec.Decode(Feed("n4").Next(_log.State.View)!.Extract).Fleet;
            return EdgeTable.Empty.Follow(sent).Places.Values;
        }
    }

    [Test]
    public void It_is_in_DNS_beyond_the_limit_but_not_behind_the_CDN()
    {
        Send(new Command { ProxyName = new ProxyName { Name = "cdn.example.com" } });

        Assert.That(Planned("vpn.example.com"), Is.EqualTo(["n4", "n1"]));
        Assert.That(Planned("cdn.example.com"), Is.EqualTo(["n1"]));

        IEnumerable<string> Planned(string name) =>
            DomainPlanner
                .Plan(Fleet, new DomainContent("c1", 60, []), new PlanContext("c1", name, 5, [], FleetBuilder.Time) { MostPublished = 1 })
                .Changes.Select(change => change.Subject.Node);
    }

    [Test]
    public void Banned_servers_leave_DNS_beside_it_and_stay_in_subscriptions()
    {
        Array.ForEach(["n1", "n2", "n3"], name => Send(
                new Command
                {
                    SettleBan = new SettleBan { Name = name, IsBanned = true },
                }
            ));
        var content = new DomainContent("c1", 60, [new("a", FleetBuilder.Address(1), new("c1", "n1", 1), 60)]);

        DomainPlan plan = DomainPlanner.Plan(Fleet, content, new PlanContext("c1", "vpn.example.com", 5, [], FleetBuilder.Time));

        Assert.That(
            plan.Changes.Select(change => $"{change.Subject.Kind} {change.Subject.Node}"),
            Is.EqualTo(["AssignIp n4", "UnassignIp n1"])
        );
        Assert.That(ServerOrder.For(Fleet, Anna, "", "", FleetBuilder.Time), Has.Count.EqualTo(4));
    }

    [TestCase("", 0)]
    [TestCase("IR", 0)]
    [TestCase("DE", 3)]
    public void Subscriptions_list_it_first_unless_the_user_is_abroad(string country, int position)
    {
        _log.Send(new Command { DescribeNode = new DescribeNode { Country = "ir" } }, 4);

        Assert.That(ServerOrder.For(Fleet, Anna, "", country, FleetBuilder.Time)[position].Node.Name, Is.EqualTo("n4"));
    }

    [Test]
    public void Its_links_are_those_of_the_forwarded_port()
    {
        const string Config = """
            { "inbounds": [
              { "port": 443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } },
              { "port": 443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] },
                "streamSettings": { "network": "kcp" } },
              { "port": 443, "protocol": "hysteria", "settings": { "clients": [{ "auth": "${user}" }] },
                "streamSettings": { "network": "hysteria", "security": "tls" } },
              { "port": 2222, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } }] }
            """;
        using var fuzz = new FuzzFleet();
        using var voter = new FuzzVoter(fuzz);
        var templates = new ServerTemplates(voter.Configurator, FuzzFleet.Self.Domain, fuzz.Time);
        FleetData fleet = Fleet with { Vpn = Fleet.Vpn with { Text = Config } };

        Assert.That(templates.For(fleet, fleet.Nodes["n3"], Anna).Select(link => link.Network), Does.Contain("hysteria"));
        Assert.That(
            templates.For(fleet, fleet.Nodes["n4"], Anna).Select(link => $"{link.Title} {link.Network} {link.Host}:{link.Port}"),
            Is.EqualTo(["via n4 tcp 10.0.0.4:443"])
        );
    }

    [Test]
    public void It_is_no_capacity_and_is_never_replaced()
    {
        Assert.That((MachinePlanner.Count(Fleet), CountryCount.Of(Fleet, "")), Is.EqualTo((3, 3)));
        Assert.That(Spares.Candidates(Fleet).Select(node => node.Name), Does.Not.Contain("n4"));

        Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        Send(FleetBuilder.Judge(4, NodeHealth.Crashed, ControlState.Unreachable));
        FleetData fleet = Fleet with { Machines = Fleet.Machines with { Limits = new MachineLimits(9, 9, 9, 100_000) } };
        long later = FleetBuilder.Time + TimeSpan.MillisecondsPerDay;

        Assert.That(MachinePlanner.Needs(fleet, CloudPlan.None, later).Select(need => need.Replaces), Is.EqualTo(["n3"]));
        Assert.That(MachineGates.WhyNotOrder(fleet, new OrderMachine { Replaces = "n4" }, later), Does.Contain("join-token --entry"));
    }

    [TestCase(4)]
    [TestCase(30)]
    public void It_is_watched_and_known_to_every_exit_but_watches_nobody(int servers)
    {
        for (int node = 5; node <= servers; node++)
        {
            _log.Send(FleetBuilder.Register(node), (ulong)node);
        }

        Assert.That(Fleet.Nodes.Keys.SelectMany(name => Watchers.Of(Fleet, name)), Does.Not.Contain("n4"));
        Assert.That(Watchers.TargetsOf(Extract.For(Fleet, "n4"), "n4").Select(node => node.Name), Is.EqualTo(["n4"]));
        foreach (string exit in Fleet.Nodes.Keys.Except(["n1", "n4"]))
        {
            FleetData known = Extract.For(Fleet, exit);
            Assert.That(known.Nodes["n4"].IsEntry, Is.True);
            Assert.That(Watchers.TargetsOf(known, exit).Any(node => node.IsEntry), Is.EqualTo(Watchers.Of(Fleet, "n4").Contains(exit)));
        }
    }

    [Test]
    public void Users_get_a_UDP_link_that_cannot_lead_to_it()
    {
        ClientServer[] links = [.. PathFleet.LinksOf(PathFleet.Of(1)).Select(link => link.Server!)];

        ClientServer[] added = [.. Enumerable.Range(1, 3).Select(user => EntryLinks.Of(Fleet, links, (ulong)user).Single())];

        Assert.That(added.Select(link => Fleet.NodeByAddress(link.Host)?.Name), Is.EquivalentTo(["n1", "n2", "n3"]));
        Assert.That(added.Select(link => (link.PortName, link.ServerName)), Has.All.EqualTo(("2087/udp", PathFleet.Domain)));
        Assert.That(EntryLinks.Of(PathFleet.Of(3), links, user: 1), Is.Empty);
    }

    [Test]
    public void The_advice_for_a_freeze_is_to_use_it()
    {
        var frozen = new NetworkUse
        {
            Network = "AS1",
            FrozenClients = 1,
            StalledSinceUnixMs = 1,
        };
        Send(new Command { ReportConnections = new ReportConnections { Networks = { frozen } } });

        Assert.That(StallFindings.Of(Fleet, FleetBuilder.Time).Single().You, Does.Contain("tries the entry servers first"));
    }

    [Test]
    public void Its_own_failed_check_is_a_fault_and_the_status_does_not_count_it_as_a_server()
    {
        Assert.That(
            Findings.Sum([], RolloutLog.LeaderView, ServerReview.Fresh(Fleet, RolloutLog.LeaderView)).Headline,
            Does.StartWith("All well: 3 of 3 servers serve, also through n4")
        );

        var failed = new CheckResult("", "edge proxy", CheckStage.Egress, "HAProxy reaches no exit");
        _log.Send(new Command { ReportChecks = new ReportChecks { Results = { failed.ToRecord() } } }, 4);

        Assert.That(
            CheckJudge.Judge(Fleet, Fleet.Nodes["n4"], [.. Fleet.Nodes.Values], FleetBuilder.Time, out _),
            Is.EqualTo(failed.Fault)
        );
    }

    [TestCase("n4", false, false)]
    [TestCase("n4", true, true)]
    [TestCase("n3", false, true)]
    public void A_seizure_exposes_secrets_only_if_it_has_ever_been_an_exit(string server, bool wasExit, bool isExposed)
    {
        Send(KeyLog.Set(RealityKey.Generate()));
        Send(SetEntry(server, isEntry: !wasExit));
        Send(SetEntry(server, isEntry: true));
        Send(KeyLog.Seize(server));

        Assert.That(SeizureFindings.Of(Fleet, RolloutLog.LeaderView).Any(), Is.EqualTo(isExposed));
        Assert.That(Fleet.RealityKeys.Compromised.Count > 0, Is.EqualTo(isExposed));
    }

    [Test]
    public void Roles_that_need_secrets_exclude_it()
    {
        Send(new Command { OfferRelaying = new OfferRelaying { Name = "n2" } });
        var admit = new AdmitNodes();
        admit.Admissions.Add(new Admission("certificate", "revocation").ToRecord("n4"));

        Assert.That(_log.Send(SetEntry("n1", isEntry: true)).Reason, Does.Contain("is a voter"));
        Assert.That(_log.Send(SetEntry("n2", isEntry: true)).Reason, Does.Contain("relays disable n2"));
        Assert.That(_log.Send(new Command { AdmitNodes = admit }).Reason, Does.Contain("entry server"));
        Assert.That(_log.Send(new Command { OfferRelaying = new OfferRelaying { Name = "n4" } }).Reason, Does.Contain("entry server"));
        Assert.That(_log.Send(new Command { SeekRelays = new SeekRelays() }, 4).Reason, Does.Contain("entry server"));
    }

    private static Command SetEntry(string name, bool isEntry) =>
        new()
        {
            SetEntry = new SetEntry { Name = name, IsEntry = isEntry },
        };

    private ExtractFeed Feed(string server) => new(server, new FakeRaft(_log), new AllSecrets());

    private void Send(Command command) => Assert.That(_log.Send(command).Reason, Is.Empty);

    private sealed class AllSecrets : IRevisionSecrets
    {
        public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null) =>
            new Dictionary<string, string>
            {
                [SecretNames.DomainTls] = "the certificate",
                [SecretNames.RealityKey] = "the key",
                ["vpn_values_1"] = "the values",
            };
    }
}
