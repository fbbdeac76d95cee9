using System.Collections.Immutable;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Which servers an app hears of, by the network that it is in.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ServerOrderTests
{
    private const string Here = "AS64501";
    private static readonly FleetUser Anna = new() { Name = "anna", Number = 1, Id = "a" };

    [Test]
    public void Those_come_first_that_the_network_reaches_and_those_last_that_it_does_not()
    {
        FleetData fleet = Fleet((1, ReachClass.Dark), (2, ReachClass.Policed), (3, ReachClass.Ok), (4, ReachClass.Port));

        Assert.That(Names(fleet, Here, "IR"), Is.EqualTo(["n3", "n5", "n2", "n4", "n1"]));
        Assert.That(Names(fleet, "AS64999", "IR"), Is.EqualTo(["n3", "n5", "n2", "n4", "n1"]), "another network of the same country");
        Assert.That(Names(fleet, "AS64999", "DE"), Is.EquivalentTo(["n1", "n2", "n3", "n4", "n5"]));
    }

    [Test]
    public void A_banned_server_goes_on_for_networks_that_reach_it()
    {
        FleetData fleet = Fleet((1, ReachClass.Dark), (2, ReachClass.Ok));
        foreach (int node in (int[])[1, 2])
        {
            fleet = fleet with { Bans = fleet.Bans with { Bans = fleet.Bans.Bans.Add($"n{node}", new Ban { Address = FleetBuilder.Address(node), State = BanState.Standing, Class = ReachClass.Dark, SinceUnixMs = 0 }) } };
        }

        List<string> here = Names(fleet, Here, "IR");
        Assert.That(here[0], Is.EqualTo("n2"));
        Assert.That(here, Does.Not.Contain("n1"));
        Assert.That(Names(fleet, "AS64999", ""), Has.Count.EqualTo(3), "nobody knows about that network");
    }

    [Test]
    public void Users_begin_at_different_servers_and_each_at_the_same_one_every_time()
    {
        FleetData fleet = Fleet();
        string[] first = [.. Enumerable.Range(1, 200).Select(number => ServerOrder.For(fleet, Anna with { Number = (ulong)number }, "", "", 0)[0].Node.Name)];

        Assert.That(first.GroupBy(name => name).Select(server => server.Count()), Has.All.GreaterThan(20).And.Exactly(5).Items);
        Assert.That(Names(fleet, "", "")[0], Is.EqualTo(first[0]));
    }

    [TestCase(Strategy.RoundRobin)]
    [TestCase(Strategy.LeastConnections)]
    [TestCase(Strategy.WeightedLatency)]
    public void A_profile_keeps_its_order_despite_a_strategy_a_restart_and_a_server_that_is_known_to_work(int strategy)
    {
        FleetData later = Fleet((3, ReachClass.Ok)) with { RestartDrains = ["n2"] };
        later = later with { Pools = later.Pools with { Pools = later.Pools.Pools.SetItem("", new("", "", 0, 0, (Strategy)strategy)) } };

        Assert.That(Orders(later), Is.EqualTo(Orders(Fleet())));
        Assert.That(Orders(later).DistinctBy(order => order[..2]).Count(), Is.EqualTo(5));

        static IEnumerable<string> Orders(FleetData fleet) => Enumerable.Range(1, 50).Select(user => string.Concat(
            ServerOrder.For(fleet, Anna with { Number = (ulong)user }, Here, "IR", 0, hasFailover: true).Select(one => one.Node.Name)));
    }

    [TestCase(ReachClass.Port, "8443 chrome False 443 chrome False")]
    [TestCase(ReachClass.Policed, "443 firefox True 8443 firefox True")]
    [TestCase(ReachClass.Ok, "443 chrome False 8443 chrome False")]
    public void What_is_in_the_way_is_got_around_where_an_app_can(int reach, string expected)
    {
        var server = new OrderedServer(Fleet().Nodes["n1"], (ReachClass)reach, []);
        ClientServer[] ways = [Way(443), Way(8443)];

        Assert.That(string.Join(' ', ServerOrder.Around(ways, server, null).Select(way => $"{way.Port} {way.Fingerprint} {way.IsSingle}")), Is.EqualTo(expected));
    }

    private static ClientServer Way(int port) => new() { Title = "", Protocol = "vless", Host = "x", Port = port, Id = "" };

    private static List<string> Names(FleetData fleet, string network, string country) => [.. ServerOrder.For(fleet, Anna, network, country, 0).Select(server => server.Node.Name)];

    // Five healthy servers, and how a network in Iran reaches some of them.
    private static FleetData Fleet(params (int Node, ReachClass Reach)[] seen)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= 5; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
            state.Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
        }

        var observer = new Observer
        {
            Source = "probe", Network = Here, Country = "IR",
            Servers = ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal, seen.Select(one => KeyValuePair.Create(
                $"n{one.Node}", new Reach { Address = FleetBuilder.Address(one.Node), Class = one.Reach, BadRounds = one.Reach == ReachClass.Ok ? 0U : 3U, GoodRounds = 1, IsCut = one.Reach != ReachClass.Ok }))),
        };
        return state.View.Fleet with { Bans = FleetBans.None with { Observers = FleetBans.None.Observers.Add("tehran", observer) } };
    }
}
