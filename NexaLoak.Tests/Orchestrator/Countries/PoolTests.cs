using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Countries;

/// <summary>Countries with names of their own, and which server a user is sent to.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PoolTests
{
    [Test]
    public void A_thousand_users_are_spread_evenly_and_a_server_that_has_many_gets_no_more()
    {
        FakeLog log = Fleet("de", "de", "nl", "nl", "fi");
        string[] sent = [.. Enumerable.Range(1, 1_000).Select(user => Assign(log, (ulong)user).Server)];
        Assert.That(sent.CountBy(server => server).Select(server => server.Value), Is.All.EqualTo(200));

        FleetData busy = log.State.View.Fleet;
        busy = busy with { Pools = FleetPools.None, Traffic = busy.Traffic with { Servers = busy.Traffic.Servers.SetItem("n1", ServerTraffic.None with { Users = 3, SeenUnixMs = FleetBuilder.Time }) } };
        Assert.That(Rank(busy, Strategy.LeastConnections, draw: 7)[^1], Is.EqualTo("n1"));
    }

    [Test]
    public void Who_has_arrived_counts_once_and_who_never_does_is_forgotten()
    {
        FakeLog log = Fleet("de");
        Assign(log, 1);
        Assign(log, 2);
        Assert.That(Users(0), Is.EqualTo(2));
        Assert.That(Users(0) - Users(FleetPools.AwaitedMs), Is.EqualTo(2));

        log.Send(new Command { SaveUsers = new SaveUsers { AreNew = true, Users = { User(1), User(2) } } });
        ulong number = log.State.View.Fleet.Users.Users["u1"].Number;
        Assign(log, number);
        uint hour = (uint)(FleetBuilder.Time / TimeSpan.MillisecondsPerHour);
        CommandReply told = log.Send(new Command { ReportTraffic = new ReportTraffic { Epoch = 1, Number = 1, Parts = { new TrafficPart { Hour = hour, Up = 1, Users = { number }, UsersUp = { 1 }, UsersDown = { 0 } } } } });
        Assert.That(told.Accepted, Is.True, told.Reason);
        Assert.That(log.State.View.Fleet.Pools.Reserved.Users, Does.Not.ContainKey(number));
        Assert.That(Users(0), Is.EqualTo(2), "one is there, and one is awaited");

        int Users(long later) => Chooser.Users(log.State.View.Fleet, "n1", FleetBuilder.Time + later);
        static UserRecord User(int one) => new() { Name = $"u{one}", Id = new Guid(one, 0, 0, new byte[8]).ToString() };
    }

    [Test]
    public void A_user_is_sent_only_where_he_wants_and_where_somebody_serves()
    {
        FakeLog log = Fleet("de", "nl", "nl");
        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Enumerable.Range(1, 20).Select(user => Assign(log, (ulong)user, "nl").Server), Is.All.EqualTo("n3"));
        log.Send(new Command { DrainNode = new DrainNode { Name = "n3" } });
        Assert.That(Assign(log, 1, "nl").Reason, Is.EqualTo("No server in nl is available at the moment."));
        Assert.That(Assign(log, 1).Server, Is.EqualTo("n1"));
    }

    [Test]
    public void Each_strategy_ranks_by_its_own_figure()
    {
        FleetData fleet = Fleet("de", "de", "nl", "fi").State.View.Fleet;
        Assert.That(Rank(fleet with { Pools = fleet.Pools with { Turns = 6 } }, Strategy.RoundRobin, draw: 1), Is.EqualTo(["n3", "n4", "n1", "n2"]));

        Dictionary<string, int> random = Firsts(fleet, Strategy.Random);
        Assert.That(random.Values, Is.All.InRange(2_300, 2_700), "10,000 draws over 4 servers");

        fleet = Answering(fleet, ("n1", 10), ("n2", 20), ("n3", 20), ("n4", 40));
        Dictionary<string, int> weighted = Firsts(fleet, Strategy.WeightedLatency);
        Assert.That(weighted["n1"], Is.InRange(4_200, 4_700), "4 of 9 parts");
        Assert.That(weighted["n4"], Is.InRange(950, 1_270), "1 of 9 parts");
        Assert.That(Rank(Answering(fleet, ("n1", 400), ("n2", 20), ("n3", 300), ("n4", 200)), Strategy.HealthScore, draw: 1), Is.EqualTo(["n2", "n4", "n3", "n1"]));
    }

    [Test]
    public void The_same_log_gives_the_same_choices()
    {
        FakeLog one = Fleet("de", "nl", "fi"), other = Fleet("de", "nl", "fi");
        foreach (Strategy strategy in Enum.GetValues<Strategy>())
        {
            foreach (FakeLog log in (FakeLog[])[one, other])
            {
                Assert.That(log.Send(new Command { SavePool = new SavePool { Strategy = strategy } }).Accepted, Is.True);
            }

            Assert.That(Enumerable.Range(1, 50).Select(user => Assign(one, (ulong)user).Server), Is.EqualTo(Enumerable.Range(1, 50).Select(user => Assign(other, (ulong)user).Server)), strategy.ToString());
        }
    }

    [TestCase("D", "d.vpn.example.com", 0u, 0u, "A country code must be two letters, such as de.")]
    [TestCase("de", "DE.vpn.example.com", 0u, 0u, "A country's name must be a domain name in lower case.")]
    [TestCase("de", "vpn.example.com", 0u, 0u, "vpn.example.com already publishes the whole fleet. Give the country another name.")]
    [TestCase("de", "nl.vpn.example.com", 0u, 0u, "nl.vpn.example.com is already the DNS name of nl. Choose another name.")]
    [TestCase("de", "de.vpn.example.com", 3u, 2u, "The minimum number of servers must not exceed the maximum.")]
    public void A_country_gets_no_name_that_is_wrong_or_taken(string country, string name, uint least, uint most, string refusal)
    {
        FakeLog log = Fleet("de", "nl");
        Assert.That(Save(log, "nl").Accepted, Is.True);
        Assert.That(log.Send(new Command { SavePool = new SavePool { Country = country, Name = name, Least = least, Most = most } }).Reason, Is.EqualTo(refusal));
    }

    [Test]
    public void Twenty_five_countries_have_names_beside_those_of_the_fleet_and_give_them_up()
    {
        FakeLog log = Fleet("de");
        string[] countries = [.. Enumerable.Range(0, 25).Select(number => $"a{(char)('a' + number)}")];
        Assert.That(countries.Select(country => Save(log, country).Accepted), Is.All.True);
        Assert.That(log.Serve("other.example.com", 1).Accepted, Is.True, "they don't count as names of the fleet");
        Assert.That(log.Send(new Command { RetireName = new RetireName { Name = "aa.vpn.example.com" } }).Reason,
            Does.EndWith("Remove it with 'nexaloak dns countries remove aa'."));

        Assert.That(log.Send(new Command { RemovePool = new RemovePool { Country = "aa" } }).Accepted, Is.True);
        Assert.That(log.State.View.Fleet.Names.Retiring, Is.EqualTo(["aa.vpn.example.com"]));
        Assert.That(log.State.View.Fleet.Names.Served, Has.Count.EqualTo(26));
    }

    [Test]
    public void A_countrys_name_shows_its_own_servers_and_no_more_than_it_may()
    {
        FakeLog log = Fleet("de", "nl", "de", "de");
        Save(log, "de");
        Assert.That(Shown("de.vpn.example.com"), Is.EquivalentTo(["n1", "n3", "n4"]));
        Assert.That(Shown("vpn.example.com"), Is.EquivalentTo(["n1", "n2", "n3", "n4"]));

        log.Send(new Command { SavePool = new SavePool { Country = "de", Name = "de.vpn.example.com", Most = 2 } });
        Assert.That(Shown("de.vpn.example.com"), Has.Length.EqualTo(2));

        Save(log, "nl");
        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        DomainPlan last = Plan("nl.vpn.example.com", new DomainRecord("r1", FleetBuilder.Address(2), new RecordOwner("c1", "n2", 1), 60));
        Assert.That(last.Changes, Is.Empty);
        Assert.That(last.Frozen, Does.StartWith("nl.vpn.example.com: Removing 10.0.0.2 would leave"));

        string[] Shown(string name) => [.. Plan(name).Changes.Select(change => change.Subject.Node)];

        DomainPlan Plan(string name, params DomainRecord[] records) =>
            DomainPlanner.Plan(log.State.View.Fleet, new DomainContent("c1", 60, [.. records]), new PlanContext("c1", name, 1, [], FleetBuilder.Time));
    }

    [Test]
    public void A_name_for_users_leaves_out_what_is_banned_in_their_country_only()
    {
        var fleet = new BannedFleet();
        for (int round = 0; round < 5; round++)
        {
            fleet.Round(["a", "b", "c"], 2);
        }

        Assert.That(fleet.Banned, Is.EqualTo([2]));
        foreach (string country in (string[])["xx", "yy"])
        {
            Assert.That(fleet.State.Send(new Command { SavePool = new SavePool { Country = country, Name = $"{country}.vpn.example.com", ForUsers = true } }).Accepted, Is.True);
        }

        Assert.That(Shown("xx.vpn.example.com"), Is.EqualTo(["n1", "n3", "n4", "n5"]));
        Assert.That(Shown("yy.vpn.example.com"), Is.EqualTo(["n1", "n2", "n3", "n4", "n5"]));
        Assert.That(Shown("vpn.example.com"), Is.EqualTo(["n1", "n3", "n4", "n5"]));

        string[] Shown(string name) =>
        [
            .. DomainPlanner.Plan(fleet.Fleet, new DomainContent("c1", 60, []), new PlanContext("c1", name, 1, [], FleetBuilder.Time)).Changes.Select(change => change.Subject.Node)
                .Order(StringComparer.Ordinal),
        ];
    }

    [Test]
    public void A_country_gets_the_servers_that_it_lacks_and_keeps_the_least()
    {
        FakeLog log = Fleet("de", "de", "nl");
        log.Send(new Command { SavePool = new SavePool { Country = "de", Name = "de.vpn.example.com", Least = 3 } });
        log.Send(new Command { SavePool = new SavePool { Country = "nl", Name = "nl.vpn.example.com", Least = 1 } });
        Assert.That(CountryCount.Needs(log.State.View.Fleet, FleetBuilder.Time).Select(need => need.Country), Is.EqualTo(["de"]));

        log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(CountryCount.Needs(log.State.View.Fleet, FleetBuilder.Time).Select(need => need.Country), Is.EqualTo(["de"]), "one that was lost is replaced for that reason");
    }

    [TestCase("DE", "de")]
    [TestCase("fsn1", "de")]
    [TestCase("nyc3", "us")]
    [TestCase("ams", "nl")]
    [TestCase("Paris", "")]
    [TestCase("", "")]
    public void A_place_is_known_by_two_letters_or_by_its_providers_name(string place, string country) => Assert.That(CountryCodes.Of(place), Is.EqualTo(country));

    private static CommandReply Save(FakeLog log, string country) => log.Send(new Command { SavePool = new SavePool { Country = country, Name = $"{country}.vpn.example.com" } });

    private static CommandReply Assign(FakeLog log, ulong user, string country = "") => log.Send(new Command { AssignServer = new AssignServer { User = user, Country = country, Draw = user * 31 } });

    private static string[] Rank(FleetData fleet, Strategy strategy, ulong draw) => [.. Chooser.Rank(fleet, fleet.Nodes.Values, strategy, draw, FleetBuilder.Time).Select(node => node.Name)];

    private static Dictionary<string, int> Firsts(FleetData fleet, Strategy strategy) =>
        Enumerable.Range(0, 10_000).Select(draw => Rank(fleet, strategy, (ulong)draw)[0]).CountBy(name => name).ToDictionary();

    private static FleetData Answering(FleetData fleet, params (string Name, uint Ms)[] servers) => fleet with
    {
        Vitals = fleet.Vitals.SetItem("n0", ServerVitals.From(new ReportVitals { Responses = { servers.Select(server => new ResponseTime { Node = server.Name, Milliseconds = server.Ms }) } }, FleetBuilder.Time)),
    };

    private static FakeLog Fleet(params string[] countries)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(countries.Length);
        log.AgreeAndServe("vpn.example.com", countries.Length);
        for (int node = 1; node <= countries.Length; node++)
        {
            log.Send(new Command { DescribeNode = new DescribeNode { Country = countries[node - 1] } }, (ulong)node);
        }

        return log;
    }
}
