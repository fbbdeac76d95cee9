using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Relays.RelayFleet;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Who is reached through whom, and by which port.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RelayTests
{
    [Test]
    public void Of_a_thousand_servers_that_want_the_same_port_at_the_same_time_no_two_get_one()
    {
        FleetData fleet = FleetData.Empty with
        {
            Nodes = FleetData.Empty.Nodes.AddRange(Enumerable.Range(0, 1_001).Select(number => KeyValuePair.Create(number == 0 ? "entry" : $"n{number}", Node(number)))),
        };
        for (int server = 1; server <= 1_000; server++)
        {
            Transition made = RelayCommands.Open(fleet, new OpenRelay { Entry = "entry", Exit = $"n{server}", Wish = 25_000, Secret = Secret }, default);
            Assert.That(made.Reply.Accepted, Is.True, made.Reply.Reason);
            fleet = made.Fleet;
        }

        int[] ports = [.. fleet.Relays.Relays.Values.SelectMany(relay => relay.EntryPorts)];

        Assert.That(ports, Has.Length.EqualTo(2_000), "each has a port for users, and one for itself");
        Assert.That(ports, Is.Unique);
        Assert.That(ports, Has.All.InRange(PortTable.First, PortTable.Last));
        Assert.That(ports[0], Is.EqualTo(25_000));

        static FleetNode Node(int number) => new()
        {
            Name = number == 0 ? "entry" : $"n{number}", RaftId = (ulong)number + 1, Address = $"10.{number / 250}.{number % 250}.1", ServicePort = 443, ApiAddress = "", RegisteredUnixMs = 0, IsBehindNat = number > 0,
        };
    }

    [Test]
    public void A_port_that_somebody_else_has_is_exchanged_and_not_tried_again()
    {
        FakeLog log = LedBy();
        log.Send(Hide(), 4);
        log.Send(Open("n1", "n4", wish: 29_998));

        log.Send(new Command { ReportRelay = new ReportRelay { Number = 1, Taken = 29_998 } });
        log.Send(new Command { ReportRelay = new ReportRelay { Number = 1, Taken = 29_999 } });

        Relay relay = log.State.View.Fleet.Relays.Relays[1];
        Assert.That(relay.EntryPorts, Is.EqualTo([20_000, 20_001]));
        Assert.That(relay.State, Is.EqualTo(RelayState.Made));
    }

    [Test]
    public void A_server_behind_NAT_gets_two_ways_through_others_and_another_one_when_an_entry_dies()
    {
        FakeLog log = LedBy("n1", "n2", "n3");
        log.Send(Hide(), 4);

        Assert.That(Plan(log), Is.EqualTo("open n1>n4, open n2>n4"));
        Carry(log);
        Assert.That(Plan(log), Is.Empty, "two are enough");

        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Plan(log), Is.EqualTo("open n3>n4"));
        Carry(log);
        Assert.That(Plan(log, Now + RelayPlanner.LeaseMs), Is.EqualTo("close 2"), "the dead one's ports are free again after a while");
    }

    [Test]
    public void A_frozen_server_is_reached_through_one_that_its_users_reach()
    {
        FakeLog log = LedBy("n1", "n2", "n3");
        for (ulong round = 1; round <= 5; round++)
        {
            log.Send(new Command { ReportReach = new ReportReach { Observer = "inside", Source = "x", Network = "AS1", Round = round, ReachesSome = true, Sights = { See("n4"), See("n1") } } });
        }

        log.Send(Ban("n4"));

        Assert.That(Plan(log), Is.EqualTo("open n2>n4, open n3>n4"), "n1 is frozen there, too");
        Carry(log);
        Relay relay = log.State.View.Fleet.Relays.Relays[1];
        Assert.That((relay.IsReverse, relay.JoinPort, relay.Ports.Length), Is.EqualTo((false, 0, 1)), "its kernel passes the bytes on, and nobody joins");

        static ReachSight See(string node) => new() { Node = node, Address = FleetBuilder.Address(node[1] - '0'), Reach = ReachClass.Frozen };
    }

    [Test]
    public void A_server_behind_NAT_serves_as_long_as_anybody_gets_through_and_the_domain_never_names_it()
    {
        FakeLog log = LedBy("n1", "n2");
        log.Send(Hide(), 4);
        Carry(log);
        Assert.That(Seen(), Is.EqualTo(ServiceState.Unknown));

        log.Send(Tell(1, RelayState.Open));
        log.Send(Tell(2, RelayState.Shut));
        Assert.That(Seen(), Is.EqualTo(ServiceState.Up));

        log.Send(Tell(1, RelayState.Shut));
        Assert.That(Seen(), Is.EqualTo(ServiceState.Down));
        Assert.That(log.State.View.Fleet.Nodes["n4"].Address, Is.EqualTo("10.77.0.4"));
        Assert.That(Watchers.Of(log.State.View.Fleet, "n4"), Is.Empty);

        ServiceState Seen() => ServiceElectorate.Judge(log.State.View.Fleet, "n4");
    }

    [Test]
    public void An_entry_is_blamed_for_a_shut_relay_only_while_the_server_behind_it_is_alive()
    {
        FakeLog log = LedBy("n1");
        log.Send(Hide(), 4);
        Carry(log);
        log.Send(Tell(1, RelayState.Shut));
        Assert.That(Findings(), Is.EqualTo(["n1 cannot relay users to n4"]));

        log.Send(FleetBuilder.Judge(4, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Findings(), Is.Empty);

        string[] Findings() => [.. RelayFindings.Of(log.State.View.Fleet, Now).Select(verdict => verdict.Headline)];
    }

    [Test]
    public void An_app_hears_of_the_way_around_and_not_of_the_frozen_one()
    {
        FakeLog log = LedBy("n1", "n2");
        log.Send(Ban("n4"));
        Carry(log);
        FleetData closed = log.State.View.Fleet;
        log.Send(Tell(2, RelayState.Open));
        FleetData open = log.State.View.Fleet;

        Assert.That(OrderedServer.Find(closed, closed.Nodes["n4"], "", "").Relays, Is.Empty);
        Assert.That(OrderedServer.Find(open, open.Nodes["n4"], "", "").Relays.Select(relay => relay.Entry), Is.EqualTo(["n2"]));
        Assert.That(OrderedServer.Find(open, open.Nodes["n3"], "", "").Relays, Is.Empty);
    }

    [Test]
    public void A_server_that_is_not_behind_NAT_any_more_has_its_own_address_again()
    {
        FakeLog log = LedBy("n1", "n2");
        log.Send(Hide("10.0.0.1", 22), 4);
        Carry(log);

        Assert.That(Reveal("n4", "10.0.0.3"), Is.EqualTo("10.0.0.3 is the address of n3."));
        Assert.That(Reveal("n4", "home"), Does.EndWith("is not an IPv4 address, such as 203.0.113.7."));
        Assert.That(Reveal("n4", "10.0.0.4"), Is.Empty);
        Assert.That(Reveal("n4", "10.0.0.4"), Is.EqualTo("n4 is not behind NAT: users reach it at 10.0.0.4."));
        FleetData fleet = log.State.View.Fleet;
        Assert.That((fleet.Nodes["n4"].IsBehindNat, fleet.Nodes["n4"].Address, fleet.Relays.Wishes.Count), Is.EqualTo((false, "10.0.0.4", 0)));
        Assert.That(Plan(log), Is.EqualTo("close 1, close 2"));

        string Reveal(string name, string address) => log.Send(new Command { ReachDirectly = new ReachDirectly { Name = name, Address = address } }).Reason;
    }

    [Test]
    public void What_a_server_asks_for_adds_to_what_it_has_asked_for()
    {
        RelayWish wish = RelayWish.None.Change("10.0.0.1", [53], []).Change("", [22, 53], []);
        Assert.That((wish.Through, string.Join(' ', wish.Ports)), Is.EqualTo(("10.0.0.1", "53 22")));

        wish = wish.Change("10.0.0.2", [], [53]);
        Assert.That((wish.Through, string.Join(' ', wish.Ports)), Is.EqualTo(("10.0.0.2", "22")));
        Assert.That(wish.IsValid, Is.True);
        Assert.That(wish.Change("", [-1], []).IsValid, Is.False);
        Assert.That(wish.Change("", Enumerable.Range(10, 16), []).IsValid, Is.True);
        Assert.That(wish.Change("", Enumerable.Range(100, 16), []).IsValid, Is.False);
    }

    [TestCase("n1", "n2", "n3")]
    [TestCase("n3", "n2", "n1")]
    public void A_third_server_tries_a_relay(string entry, string exit, string third)
    {
        FakeLog log = LedBy(entry);
        log.Send(FleetBuilder.Judge(4, NodeHealth.Crashed, ControlState.Unreachable));
        log.Send(Open(entry, exit, wish: 0));

        Assert.That(RelayWatch.WatcherOf(log.State.View.Fleet, log.State.View.Fleet.Relays.Relays[1]), Is.EqualTo(third));
    }

    [Test]
    public void Without_a_third_server_one_of_the_ends_tries_whose_connection_really_passes_both()
    {
        FakeLog alone = LedBy(2, [1], "n1");
        alone.Send(Hide(), 2);
        Carry(alone);
        Assert.That(Watcher(alone), Is.EqualTo("n1"), "what the entry sends to its own port comes out at the exit");

        FakeLog two = LedBy(2, [1, 2], "n1");
        two.Send(Open("n1", "n2", wish: 0));
        Assert.That(Watcher(two), Is.EqualTo("n2"), "what the exit sends to the entry comes back to it");

        FakeLog withExit = LedBy(2, [1], "n1");
        withExit.Send(Open("n1", "n2", wish: 0));
        Assert.That(Watcher(withExit), Is.EqualTo("n2"), "also without a vote");
        Assert.That(IsTestedByN2(withExit), Is.True);
        Assert.That(Findings(withExit, Now + 29_000), Is.Empty);
        Assert.That(Findings(withExit, Now + 30_000), Is.EqualTo(["No server has tested the relay path to n2 through n1"]));

        FakeLog withThird = LedBy(3, [3], "n1");
        withThird.Send(Open("n1", "n2", wish: 0));
        Assert.That(IsTestedByN2(withThird), Is.False);

        static bool IsTestedByN2(FakeLog log) =>
            Extract.For(log.State.View.Fleet, "n2") is var own
            && RelayWatch.IsAssigned(own, Relay.From(own.Relays.Relays[1].ToRecord()), "n2");

        static string[] Findings(FakeLog log, long now) => [.. RelayFindings.Of(log.State.View.Fleet, now).Select(verdict => verdict.Headline)];
        static string Watcher(FakeLog log) => RelayWatch.WatcherOf(log.State.View.Fleet, log.State.View.Fleet.Relays.Relays[1]);
    }
}
