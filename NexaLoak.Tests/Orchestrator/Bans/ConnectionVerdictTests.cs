using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What the fleet learns from its users' connections.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ConnectionVerdictTests
{
    private const long Minute = 60_000;

    [Test]
    public void A_network_accuses_a_server_only_by_comparison_with_another_one()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 1, Network("a", good: 50));
        Tell(fleet, 2, Network("a", stalled: 40, good: 5), Network("b", stalled: 90));
        Tell(fleet, 3, Network("b", stalled: 90));

        ReachRound round = Look(fleet).Single();

        Assert.That((round.Network, round.Sights.Single().Node, round.Sights[0].Reach), Is.EqualTo(("a", "n2", ReachClass.Frozen)), "b is bad everywhere");
        Assert.That(round.Sights[0].Evidence, Is.EqualTo("40 of 45 connections stalled"));
    }

    [Test]
    public void Connections_that_never_open_are_out_of_reach_where_another_server_opens_them()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 1, Network("a", clients: 50, good: 50));
        Tell(fleet, 2, Network("a", halfOpen: 60));
        Assert.That(Look(fleet).Single().Sights.Single(), Has.Property("Reach").EqualTo(ReachClass.Dark).And.Property("Node").EqualTo("n2"));
    }

    [Test]
    public void A_frozen_server_leaves_the_domain_when_half_of_its_users_are_cut_off_and_is_tried_again_later()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 1, Network("a", clients: 60, good: 50), Network("b", clients: 40, good: 50));
        Tell(fleet, 2, Network("a", clients: 60, stalled: 50), Network("b", clients: 40, good: 50));
        Rounds(fleet, 1, 5, 0);
        Assert.That(fleet.Banned, Is.EqualTo([2]), "60 of 100 users");

        // Nobody comes any more, so nobody can tell that it is over.
        Tell(fleet, 2);
        Rounds(fleet, 6, 12, 5 * Minute);
        Assert.That(fleet.Banned, Is.EqualTo([2]));
        Rounds(fleet, 13, 18, 11 * Minute);
        Assert.That(fleet.Banned, Is.Empty);
    }

    [Test]
    public void Users_who_get_through_speak_for_a_server_until_they_are_old_news()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 2, Network("d", good: 9), Network("e", good: 9), Network("f", good: 9), Network("g", good: 9));
        for (int round = 0; round < 5; round++)
        {
            fleet.Round(["a", "b", "c"], 2);
        }

        Assert.That(fleet.Banned, Is.Empty, "three of seven networks");
        fleet.Judge(6 * Minute);
        Assert.That(fleet.Banned, Is.EqualTo([2]));
    }

    [Test]
    public void Users_counted_by_prefix_do_not_outvote_an_observer_whose_network_they_may_be_in()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 2, Network("5.1.0.0/16", good: 9), Network("5.2.0.0/16", good: 9), Network("5.3.0.0/16", good: 9));
        for (int round = 0; round < 5; round++)
        {
            fleet.Round(["AS1"], 2);
        }

        Assert.That(fleet.Banned, Is.EqualTo([2]));
    }

    [Test]
    public void A_small_network_that_is_cut_off_is_shown_and_changes_nothing()
    {
        var fleet = new BannedFleet();
        Tell(fleet, 1, Network("a", clients: 30, good: 50), Network("b", clients: 400, good: 50));
        Tell(fleet, 2, Network("a", clients: 30, stalled: 50), Network("b", clients: 400, good: 50));
        Rounds(fleet, 1, 9, 0);
        Assert.That(fleet.Banned, Is.Empty);
        Assert.That(fleet.Fleet.Bans.Accusers(fleet.Fleet.Nodes["n2"]), Is.EqualTo(["a"]));
    }

    [Test]
    public void What_came_through_in_the_end_was_not_frozen_and_old_connections_are_forgotten()
    {
        var census = new ConnectionCensus(NetworkTable.None);
        var slow = new TcpConnection(new IPEndPoint(IPAddress.Parse("10.1.2.3"), 5000)) { Backoff = 3, Unconfirmed = 20, SilentMs = 4_000, Confirmed = 14_480 };
        TcpConnection lost = slow with { Remote = new IPEndPoint(IPAddress.Parse("10.1.2.3"), 5001) };
        census.Add([slow, lost], 0);
        census.Add([slow with { Backoff = 0, Unconfirmed = 0, SilentMs = 5, Confirmed = 400_000 }], Minute);
        Assert.That(census.Count().Single(), Is.EqualTo(new NetworkUse { Network = "10.1.0.0/16", Clients = 1, Stalled = 1, Good = 1 }));
        census.Add([], 12 * Minute);
        Assert.That(census.Count(), Is.Empty);
    }

    [TestCase(5u, false)]
    [TestCase(180u, true)]
    public void Traffic_from_before_a_block_keeps_a_server_neither_in_DNS_nor_in_subscriptions(uint silentSeconds, bool isBanned)
    {
        var census = new ConnectionCensus(NetworkTable.None);
        census.Add([new TcpConnection(IPEndPoint.Parse("10.1.2.3:5000")) { Confirmed = 400_000, SilentMs = silentSeconds * 1_000 }], 0);
        var fleet = new BannedFleet();
        Tell(fleet, 2, [.. Enumerable.Range(7, 3).Select(number => new NetworkUse(census.Count().Single()) { Network = $"AS{number}" })]);

        for (int round = 0; round < 3; round++)
        {
            fleet.Round(["AS1", "AS2"], 2);
        }

        Assert.That(fleet.Banned.Any(), Is.EqualTo(isBanned));
        Assert.That(fleet.Fleet.Bans.Between("AS7", "", fleet.Fleet.Nodes["n2"]),
            Is.EqualTo(isBanned ? ReachClass.Unknown : ReachClass.Ok));
    }

    private static IReadOnlyList<ReachRound> Look(BannedFleet fleet, long later = 0) => ConnectionSource.Look(
        fleet.Fleet, [.. fleet.Fleet.Nodes.Values.Select(node => new ReachTarget(node.Name, node.Address, node.ServicePort))], FleetBuilder.Time + later);

    private static void Rounds(BannedFleet fleet, ulong first, ulong last, long later)
    {
        for (ulong number = first; number <= last; number++)
        {
            foreach (ReachRound round in Look(fleet, later))
            {
                var report = new ReportReach { Observer = round.Observer, Source = "connections", Network = round.Network, Round = number, ReachesSome = true, Sights = { round.Sights } };
                fleet.State.Send(new Command { ReportReach = report });
            }

            fleet.Judge();
        }
    }

    private static NetworkUse Network(string name, uint clients = 30, uint stalled = 0, uint good = 0, uint halfOpen = 0) =>
        new() { Network = name, Clients = halfOpen > 0 ? 0 : clients, Stalled = stalled, Good = good, HalfOpen = halfOpen };

    private static void Tell(BannedFleet fleet, int server, params NetworkUse[] networks) =>
        Assert.That(fleet.State.Send(new Command { ReportConnections = new ReportConnections { Networks = { networks } } }, (ulong)server).Accepted, Is.True);
}
