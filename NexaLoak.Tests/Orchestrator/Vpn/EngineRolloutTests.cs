using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The first version of the engine, and trials that an older leader began.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EngineRolloutTests
{
    [Test]
    public void The_most_common_version_becomes_the_first_one()
    {
        FleetState state = Fleet("B", "A", "A");
        Step(state);
        Assert.That(Who(state), Is.EqualTo("A A A"));
        Assert.That(EngineRollout.Next(state.View.Fleet.Engine), Is.Null);
    }

    [Test]
    public void A_trial_of_an_older_leader_ends_and_only_a_failure_retires_its_version([Values] bool fails)
    {
        FleetState state = Fleet("A", "A", "B");
        state.Send(
            new Command
            {
                PinEngine = new PinEngine
                {
                    Name = "A",
                    Tried = "B",
                    Server = "n3",
                },
            }
        );
        Offer(state, 1, "A", "not my turn");
        Assert.That(Who(state), Is.EqualTo("A A B"));

        if (fails)
        {
            Offer(state, 3, "B", "it ends at once");
        }
        else
        {
            Step(state);
        }

        Assert.That((Who(state), state.View.Fleet.Engine.Past.Contains("B")), Is.EqualTo(("A A A", fails)));
        Assert.That(state.View.Fleet.Engine.Failure, Is.EqualTo(fails ? "it ends at once" : ""));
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
        Assert.That(
            state
                .Send(
                    new Command
                    {
                        OfferEngine = new OfferEngine { Name = name, Failure = failure },
                    },
                    (ulong)node
                )
                .Accepted,
            Is.True
        );

    private static void Step(FleetState state) =>
        Assert.That(state.Send(new Command { PinEngine = EngineRollout.Next(state.View.Fleet.Engine)! }).Accepted, Is.True);

    private static string Who(FleetState state) => string.Join(' ', state.View.Fleet.Nodes.Keys.Select(state.View.Fleet.Engine.On));
}
