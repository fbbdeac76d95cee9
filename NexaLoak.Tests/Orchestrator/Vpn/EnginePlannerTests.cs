using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>How the fleet comes to another version of the engine.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EnginePlannerTests
{
    private const long Now = FleetBuilder.Time;
    private static readonly long Enough = (long)EnginePlanner.Trial.TotalMilliseconds;

    [Test]
    public void One_server_tries_a_new_version_and_the_others_take_it_after_a_while()
    {
        FleetState state = Fleet("A", "A", "A");
        Step(state, Now);
        Assert.That(Who(state), Is.EqualTo("A A A"));
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now), Is.Null);

        Offer(state, 2, "B");
        Offer(state, 3, "B");
        Step(state, Now);
        Assert.That(Who(state), Is.EqualTo("A B A"));
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now + Enough - 1), Is.Null);

        Step(state, Now + Enough);
        Assert.That(Who(state), Is.EqualTo("B B B"));
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now + (2 * Enough)), Is.Null, "n1 has the old one installed still, and the fleet does not go back for it");
    }

    [Test]
    public void A_version_that_fails_is_not_tried_again_until_an_operator_says_so()
    {
        FleetState state = Fleet("A", "A", "B");
        Step(state, Now);
        Step(state, Now);
        Offer(state, 1, "A", "not my turn");
        Assert.That(Who(state), Is.EqualTo("A A B"));

        Offer(state, 3, "B", "it ends at once");
        Assert.That(Who(state), Is.EqualTo("A A A"));
        Assert.That(state.View.Fleet.Engine.Failure, Is.EqualTo("it ends at once"));
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now + Enough), Is.Null);

        state.Send(new Command { PinEngine = new PinEngine { Name = "B" } });
        Assert.That(Who(state), Is.EqualTo("B B B"));
        Assert.That(state.View.Fleet.Engine.Failure, Is.Empty);
    }

    [Test]
    public void A_server_that_does_not_serve_proves_nothing()
    {
        FleetState state = Fleet("A", "B");
        state.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Step(state, Now);
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now), Is.Null, "it can't try anything");

        state.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Reachable));
        Step(state, Now);
        state.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        Assert.That(EnginePlanner.Next(state.View.Fleet, Now + Enough), Is.Null);
    }

    // Healthy servers, each with a version installed.
    private static FleetState Fleet(params string[] versions)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= versions.Length; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
            state.Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
            Offer(state, node, versions[node - 1]);
        }

        return state;
    }

    private static void Offer(FleetState state, int node, string name, string failure = "") =>
        Assert.That(state.Send(new Command { OfferEngine = new OfferEngine { Name = name, Failure = failure } }, (ulong)node).Accepted, Is.True);

    private static void Step(FleetState state, long now) =>
        Assert.That(state.Send(new Command { PinEngine = EnginePlanner.Next(state.View.Fleet, now)! }).Accepted, Is.True);

    private static string Who(FleetState state) => string.Join(' ', state.View.Fleet.Nodes.Keys.Select(state.View.Fleet.Engine.On));
}
