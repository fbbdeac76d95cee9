using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Relays.RelayFleet;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Which relays are made and which end, while servers come and go and operators change their minds.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RelayPlannerTests
{
    private const long Shortly = Now + 15_000;

    [Test]
    public void The_server_that_is_asked_for_leads_as_well_and_then_in_the_place_of_another_one()
    {
        FakeLog log = Opened("n1", "n2", "n3");
        log.Send(Hide(through: "10.0.0.3"), 4);

        Assert.That(Plan(log), Is.EqualTo("open n3>n4"));
        Carry(log);
        log.Send(Tell(3, RelayState.Shut));
        Assert.That(Plan(log, Shortly), Is.Empty, "nobody gets through, and the others stay");

        log.Send(Tell(3, RelayState.Open));
        Assert.That(Plan(log), Is.EqualTo("close 2"));
    }

    [TestCase("10.0.0.9", null)]
    [TestCase("10.0.0.1", "10.0.0.3")]
    public void The_preferred_relay_stays_preferred_at_its_new_address(string address, string? addressOfFirst)
    {
        FakeLog log = LedBy("n1", "n2", "n3");
        log.Send(Hide(through: "10.0.0.3"), 4);
        ServerAddress[] moves =
        [
            new() { Name = "n3", Address = address },
            .. addressOfFirst is null ? [] : (ServerAddress[])[new() { Name = "n1", Address = addressOfFirst }],
        ];

        log.Send(new Command { RequestAddresses = new RequestAddresses { Servers = { moves } } });
        Assert.That(log.Send(new Command { MoveServers = new MoveServers { Servers = { moves } } }).Accepted);
        log.Send(FleetBuilder.Judge(1, NodeHealth.Healthy, ControlState.Reachable));
        log.Send(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Reachable));

        Assert.That(Plan(log), Does.StartWith("open n3>n4"));
    }

    [Test]
    public void Users_keep_a_way_while_further_ports_are_led_to()
    {
        FakeLog log = Opened("n1", "n2");
        log.Send(Hide("", 22), 4);

        Assert.That(Plan(log), Is.EqualTo("close 2"));
        Carry(log);
        Assert.That(Plan(log), Is.EqualTo("open n2>n4"));
        Carry(log);
        Assert.That(Plan(log), Is.Empty, "the other one waits until somebody gets through this one");

        log.Send(Tell(3, RelayState.Open));
        Assert.That(Plan(log), Is.EqualTo("close 1"));
    }

    [Test]
    public void The_only_way_is_exchanged_too()
    {
        FakeLog log = Opened("n1");
        log.Send(Hide("", 22), 4);

        Assert.That(Plan(log), Is.EqualTo("close 1"));
    }

    [Test]
    public void An_entry_that_returns_leaves_two_ways_and_not_three()
    {
        FakeLog log = Opened("n1", "n2", "n3");
        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Carry(log);
        log.Send(Tell(3, RelayState.Open));
        log.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Reachable));

        Assert.That(Plan(log), Is.EqualTo("close 3"));
        Carry(log);
        Assert.That(Plan(log), Is.Empty);
    }

    [Test]
    public void An_entry_that_is_drained_ends_once_two_others_lead_there()
    {
        FakeLog log = Opened("n1", "n2", "n3");
        log.Send(new Command { DrainNode = new DrainNode { Name = "n1" } });

        Assert.That(Plan(log), Is.EqualTo("open n3>n4"));
        Carry(log);
        Assert.That(Plan(log), Is.Empty);
        log.Send(Tell(3, RelayState.Open));
        Assert.That(Plan(log), Is.EqualTo("close 1"));
    }

    [Test]
    public void A_fifth_entry_is_tried_when_nobody_gets_through_four()
    {
        FakeLog log = LedBy(6, [1, 2, 3], "n1", "n2", "n3", "n4", "n5");
        log.Send(Hide(), 6);
        Carry(log);
        log.Send(Tell(1, RelayState.Shut));
        log.Send(Tell(2, RelayState.Shut));
        Carry(log, Shortly);
        log.Send(Tell(3, RelayState.Shut));
        log.Send(Tell(4, RelayState.Shut));

        Assert.That(Plan(log, Shortly), Is.Empty, "they get a minute");
        Assert.That(Plan(log, Now + RelayPlanner.LeaseMs), Is.EqualTo("close 1, open n3>n6"));
    }

    [Test]
    public void The_way_around_a_ban_ends_some_hours_after_it_and_at_once_when_it_is_shut()
    {
        FakeLog log = LedBy("n1", "n2");
        log.Send(Ban("n4"));
        Carry(log);
        log.Send(Tell(1, RelayState.Open));
        log.Send(Tell(2, RelayState.Open));
        log.Send(Ban("n4", BanState.None));

        Assert.That(Plan(log, Shortly), Is.Empty, "the censor may come back");
        Assert.That(Plan(log, Now + (6 * 3_600_000L)), Is.EqualTo("close 1, close 2"));
        log.Send(Tell(2, RelayState.Shut));
        Assert.That(Plan(log), Is.EqualTo("close 2"));
    }

    // The fourth server is behind NAT, and reached through the first two.
    private static FakeLog Opened(params string[] entries)
    {
        FakeLog log = LedBy(entries);
        log.Send(Hide(), 4);
        Carry(log);
        log.Send(Tell(1, RelayState.Open));
        log.Send(Tell(2, RelayState.Open));
        return log;
    }
}
