using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>The voter n1 is removed from a fleet of two.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RemovalsTests
{
    private const long Due = FleetBuilder.Time + 600_000;

    private readonly FakeLog _log = new();

    public RemovalsTests()
    {
        _log.AddHealthyNodes(2);
        Accept(FleetBuilder.Agree());
        var members = new SetMembers { RaftIds = { 1, 2 }, Standby = 2 };
        Accept(new Command { SetMembers = members });
    }

    private FleetData Fleet => _log.State.View.Fleet;

    [Test]
    public void Undrain_cancels_a_removal_until_it_is_due()
    {
        Remove(Due);
        Assert.That(CanUndrainAt(Due), Is.False);

        Accept(new Command { UndrainNode = new UndrainNode { Name = "n1" } });
        Assert.That(Fleet.FindServer("n1") is { IsLeaving: false, Serves: true });
    }

    [Test]
    public void The_last_working_server_stays_until_another_works()
    {
        Remove(Due);
        Accept(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Reachable));
        Assert.That(LosesVote(), Is.False);
        Assert.That(CanUndrainAt(Due));

        Accept(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Reachable));
        Assert.That(LosesVote());
    }

    [TestCase(Due, true)]
    [TestCase(FleetBuilder.Time, false)]
    public void A_seizure_and_a_removal_without_a_wait_are_final(long due, bool isSeized)
    {
        Accept(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Reachable));
        Remove(due, isSeized);
        Assert.That(CanUndrainAt(FleetBuilder.Time), Is.False);
        Assert.That(LosesVote());
    }

    private bool LosesVote() => VoterPlanner.Next(Fleet, Fleet.Membership.Voters, _ => TimeSpan.Zero, Due, new()) is not null;

    private bool CanUndrainAt(long unixMs) =>
        LeaveCommands.Undrain(Fleet, new UndrainNode { Name = "n1" }, new CommandOrigin(1, 1, unixMs)).Reply.Accepted;

    private void Remove(long due, bool isSeized = false)
    {
        var removal = new RemoveNode
        {
            Name = "n1",
            DueUnixMs = due,
            IsSeized = isSeized,
        };
        Accept(new Command { RemoveNode = removal });
    }

    private void Accept(Command command) => Assert.That(_log.Send(command).Reason, Is.Empty);
}
