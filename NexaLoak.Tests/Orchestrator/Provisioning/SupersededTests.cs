using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>DNS lists n1. The banned n2 has the successor n3, which serves.</summary>
internal sealed class SupersededTests
{
    private static readonly Machine Successor = new()
    {
        Id = "0123456789abcdef",
        Name = "n3",
        Cloud = "one",
        Region = "a",
        Address = "192.0.2.3",
        Replaces = "n2",
        ReplacesId = 2,
        Removes = true,
        Stages = [new StageTime(MachineStage.Ordered, 20), new StageTime(MachineStage.Serving, 30)],
    };

    private static readonly FleetData Replaced = new()
    {
        Nodes = FleetData.Empty.Nodes.Add("n1", Healthy(1)).Add("n2", Healthy(2)).Add("n3", Healthy(3)),
        Published = FleetData.Empty.Published.Add("192.0.2.1", new PublishedAddress("n1", 1)),
        Machines = FleetMachines.None.With(Successor),
    };

    private static FleetData Banned =>
        BanCommands.Settle(Replaced, new SettleBan { Name = "n2", IsBanned = true }, new CommandOrigin(1, 1, 10)).Fleet;

    [Test]
    public void A_successor_in_reserve_has_taken_over()
    {
        Assert.That(MachineMembers.Superseded(Banned, mostPublished: 2), Is.Empty, "DNS has room, so the successor is published first");
        Assert.That(MachineMembers.Superseded(Banned, mostPublished: 1).Single().Member.Name, Is.EqualTo("n2"));
    }

    [Test]
    public void A_lost_server_is_deleted_also_after_its_successor_has_left()
    {
        Assert.That(MachineMembers.Superseded(WithoutSuccessor(Banned)).Single().Member.Name, Is.EqualTo("n2"));
        Assert.That(MachineMembers.Superseded(WithoutSuccessor(Replaced)), Is.Empty, "it has recovered");
    }

    [Test]
    public void Autoscaling_keeps_the_successor_of_a_voter_that_waits_for_a_spare()
    {
        Assert.That(ScaledDown(Banned, voter: 2), Is.Null);
        Assert.That(ScaledDown(Banned, voter: 1), Is.EqualTo("n3"), "the banned server needs no spare");
        Assert.That(ScaledDown(Replaced, voter: 2), Is.EqualTo("n3"), "the voter has recovered");
    }

    [Test]
    public void A_banned_voter_does_not_wait_for_the_vote_of_a_successor_that_has_left()
    {
        Assert.That(CanDoWithoutN2(WithoutSuccessor(Banned), 1, 2), Is.True);
        Assert.That(CanDoWithoutN2(Banned, 1, 2), Is.False, "the successor can still be admitted");
        Assert.That(CanDoWithoutN2(Banned with { Nodes = Banned.Nodes.RemoveRange(["n1", "n3"]) }, 2), Is.False, "it is the last voter");
    }

    private static bool CanDoWithoutN2(FleetData fleet, params ulong[] voters) =>
        Spares.CanDoWithout(fleet with { Membership = fleet.Membership with { Voters = [.. voters] } }, fleet.Nodes["n2"]);

    private static string? ScaledDown(FleetData fleet, ulong voter)
    {
        var watch = new LoadWatch();
        Look(TimeSpan.MillisecondsPerHour);
        return Look(2 * TimeSpan.MillisecondsPerHour);

        string? Look(long now)
        {
            var loads = fleet.Machines.Loads.Add("n1", new ServerLoad(now, 0, 0)).Add("n3", new ServerLoad(now, 0, 0));
            FleetData idle = fleet with
            {
                Membership = fleet.Membership with { Voters = [voter] },
                Machines = fleet.Machines with { Loads = loads },
            };
            return watch.Look(idle, new ScaleRules(Least: 1, Most: 4, Megabits: 100), now).Spare?.Name;
        }
    }

    private static FleetData WithoutSuccessor(FleetData fleet) => fleet with { Nodes = fleet.Nodes.Remove("n3") };

    private static FleetNode Healthy(ulong id) =>
        new()
        {
            Name = $"n{id}",
            RaftId = id,
            Address = $"192.0.2.{id}",
            ServicePort = 443,
            ApiAddress = "",
            RegisteredUnixMs = 1,
            Health = NodeHealth.Healthy,
            Control = ControlState.Reachable,
        };
}
