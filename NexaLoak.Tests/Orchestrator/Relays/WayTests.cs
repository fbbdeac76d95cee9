using System.Collections.Immutable;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Relays.RelayFleet;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Which ways through other servers users hear of, and in which order.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class WayTests
{
    private const string Here = "AS64501";

    [Test]
    public void An_entry_that_is_drained_is_named_only_when_no_other_one_leads_there()
    {
        FakeLog log = Frozen();
        log.Send(new Command { DrainNode = new DrainNode { Name = "n1" } });
        Assert.That(Entries(log.State.View.Fleet), Is.EqualTo(["n2"]));

        log.Send(new Command { DrainNode = new DrainNode { Name = "n2" } });
        Assert.That(Entries(log.State.View.Fleet), Is.EqualTo(["n1", "n2"]));
    }

    [Test]
    public void The_entry_that_a_network_reaches_comes_first()
    {
        FleetData fleet = Frozen().State.View.Fleet;
        var observer = new Observer
        {
            Source = "probe", Network = Here, Country = "IR",
            Servers = ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal, [KeyValuePair.Create("n1", new Reach { Address = FleetBuilder.Address(1), Class = ReachClass.Dark, BadRounds = 3, IsCut = true })]),
        };
        fleet = fleet with { Bans = fleet.Bans with { Observers = fleet.Bans.Observers.Add("tehran", observer) } };

        Assert.That(Entries(fleet, Here), Is.EqualTo(["n2", "n1"]));
        Assert.That(Entries(fleet), Is.EqualTo(["n1", "n2"]));
    }

    [Test]
    public void The_ways_around_stay_in_place_when_a_ban_is_lifted()
    {
        FakeLog log = Frozen();
        log.Send(Ban("n4", BanState.None));

        FleetData fleet = log.State.View.Fleet;
        Assert.That(Entries(fleet), Is.EqualTo(["n1", "n2"]));
        var direct = new ClientServer { Title = "n4", Protocol = "vless", Host = "10.0.0.4", Port = 443, Id = "" };
        Assert.That(ServerWays.Into(fleet, OrderedServer.Find(fleet, fleet.Nodes["n4"], "", ""), [direct], null).Select(way =>
            $"{way.Title} {way.Host}:{way.Port}"), Is.EqualTo(["n4 10.0.0.1:20040", "n4 (2) 10.0.0.2:20040", "n4 (3) 10.0.0.4:443"]));

        Carry(log, Now + (6 * 3_600_000L));
        fleet = log.State.View.Fleet;
        Assert.That(ServerWays.Into(fleet, OrderedServer.Find(fleet, fleet.Nodes["n4"], "", ""), [direct], null)
            .Select(way => $"{way.Title} {way.Host}:{way.Port}"), Is.EqualTo(["n4 10.0.0.4:443"]));
    }

    [Test]
    public void A_user_is_sent_to_a_frozen_server_by_the_way_around_and_the_table_of_addresses_names_it()
    {
        FakeLog log = Frozen();
        foreach (int other in (int[])[1, 2, 3])
        {
            log.Send(FleetBuilder.Judge(other, NodeHealth.Crashed, ControlState.Unreachable));
        }

        CommandReply sent = log.Send(new Command { AssignServer = new AssignServer { User = 1 } });

        Assert.That(sent.Server, Is.EqualTo("n4"), sent.Reason);
        string[] places = [.. RelayLists.Addresses(Frozen().State.View.Fleet, new Dictionary<string, uint>())["ip_address"]!.AsArray().Select(row => $"{row!["ipv4"]}:{row["serverport"]}")];
        Assert.That(places, Is.EqualTo(["10.0.0.1:443", "10.0.0.2:443", "10.0.0.3:443", "10.0.0.1:20040", "10.0.0.2:20040"]));
    }

    private static string[] Entries(FleetData fleet, string network = "") => [.. OrderedServer.Find(fleet, fleet.Nodes["n4"], network, "").Relays.Select(relay => relay.Entry)];

    // The fourth server is frozen, and the first two lead around that.
    private static FakeLog Frozen()
    {
        FakeLog log = LedBy("n1", "n2");
        log.Send(Ban("n4"));
        Carry(log);
        log.Send(Tell(1, RelayState.Open));
        log.Send(Tell(2, RelayState.Open));
        return log;
    }
}
