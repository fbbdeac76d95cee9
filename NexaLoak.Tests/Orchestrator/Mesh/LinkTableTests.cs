using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>Which ways the leader finds by what the servers tell.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LinkTableTests
{
    /// <summary>1 + 2 ms through n2, or 4 ms straight.</summary>
    [TestCase(10u, new string[0])]
    [TestCase(0u, new[] { "1 3 by 2", "3 1 by 2" })]
    public void A_detour_has_to_save_what_it_costs(uint costMs, string[] detours)
    {
        FakeLog log = MeshFleet.Of(3);
        log.Connect((1, 2, 1), (2, 3, 2), (1, 3, 4));
        for (int server = 1; server <= 3; server++)
        {
            log.Send(new Command { SetMeshCost = new SetMeshCost { Node = $"n{server}", CostUs = costMs * 1_000 } });
        }

        Assert.That(log.Detours(), Is.EqualTo(detours));
    }

    [Test]
    public void A_dear_server_is_gone_through_only_when_nothing_else_is_left()
    {
        FakeLog log = MeshFleet.Of(4);
        log.Send(new Command { SetMeshCost = new SetMeshCost { Node = "n2", CostUs = 10_000_000 } });
        log.Connect((1, 2, 1), (2, 3, 1), (1, 4, 30), (4, 3, 30));
        Assert.That(log.Detours(), Does.Contain("1 3 by 4").And.Contain("3 1 by 4"));
        log.Connect((1, 2, 1), (2, 3, 1));
        Assert.That(log.Detours(), Is.EqualTo(["1 3 by 2", "3 1 by 2"]));
    }

    [Test]
    public void A_link_that_one_end_takes_for_dead_is_dead()
    {
        FakeLog log = MeshFleet.Of(3);
        log.Connect((1, 2, 1), (2, 3, 1), (1, 3, 1));
        log.Tell(3, (2, 1));
        Assert.That(log.Detours(), Is.EqualTo(["1 3 by 2", "3 1 by 2"]));
    }

    [Test]
    public void Ways_to_a_server_that_answers_nobody_stay_as_they_are()
    {
        FakeLog log = MeshFleet.Of(3);
        log.Connect((1, 2, 1), (2, 3, 1));
        log.Send(new Command { SetWays = new SetWays { Detours = { new DetourRecord { From = 1, To = 3, Via = 2 }, new DetourRecord { From = 3, To = 1, Via = 2 } } } });
        log.Tell(1, (2, 1));
        log.Tell(2, (1, 1));
        Assert.That(log.Detours(), Is.EqualTo(["1 3 by 2", "3 1 by 2"]));
    }

    [Test]
    public void A_server_that_no_leader_reaches_goes_around_what_does_not_answer_it()
    {
        FakeLog log = MeshFleet.Of(4);
        log.Connect((1, 2, 1), (2, 3, 1), (1, 3, 1), (1, 4, 1), (2, 4, 1), (3, 4, 1));
        log.Send(new Command { SetWays = new SetWays { Detours = { new DetourRecord { From = 3, To = 4, Via = 2 } } } });
        Assert.That(Alone(1, 2, 4), Is.EqualTo([new Detour(3, 4, 2)]), "nothing is wrong");
        Assert.That(Alone(2, 4), Is.EqualTo([new Detour(3, 1, 2), new Detour(3, 4, 2)]));
        Assert.That(Alone(1, 4), Is.EqualTo([new Detour(3, 2, 1)]), "straight to 4, since 2 does not answer");
        Assert.That(Alone(), Is.EqualTo([new Detour(3, 4, 2)]), "it is alone indeed, and its own line may come back");

        IEnumerable<Detour> Alone(params ulong[] answering) => OwnWays.Alone(log.State.View.Fleet, 3, [.. answering.Select(to => new MeshLink(to, 1_000, ""))]);
    }

    [Test]
    public void What_an_operator_says_of_a_link_counts_as_long_as_it_lives()
    {
        FakeLog log = MeshFleet.Of(3);
        log.Connect((1, 2, 1), (2, 3, 1), (1, 3, 1));
        log.Send(new Command { SetMeshLatency = new SetMeshLatency { From = "n1", To = "n3", LatencyUs = 500_000 } });
        Assert.That(log.Detours(), Is.EqualTo(["1 3 by 2", "3 1 by 2"]));

        log.Send(new Command { SetMeshLatency = new SetMeshLatency { LatencyUs = 1 } });
        log.Connect((1, 2, 1), (2, 3, 1));
        Assert.That(LinkTable.Of(log.State.View.Fleet).LatencyOf(1, 3), Is.Null);
        Assert.That(LinkTable.Of(log.State.View.Fleet).LatencyOf(1, 2), Is.EqualTo(1));
    }

    [Test]
    public void A_latency_given_by_hand_is_worth_a_look_however_small_the_change()
    {
        FakeLog log = MeshFleet.Of(2);
        log.Connect((1, 2, 2));
        var before = LinkTable.Of(log.State.View.Fleet);
        var rule = new RecalculationRule(30_000, 1_010, TimeSpan.FromHours(1));
        Assert.That(LinkTable.Of(log.State.View.Fleet).IsWorthALook(before, rule, TimeSpan.Zero), Is.False);
        log.Send(new Command { SetMeshLatency = new SetMeshLatency { From = "n1", To = "n2", LatencyUs = 3_000 } });
        Assert.That(LinkTable.Of(log.State.View.Fleet).IsWorthALook(before, rule, TimeSpan.Zero), Is.True);
    }
}
