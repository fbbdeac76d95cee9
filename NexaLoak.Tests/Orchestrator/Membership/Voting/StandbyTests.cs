using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Membership.Voting;

/// <summary>The changes of members around a standby. n1 leads.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StandbyTests
{
    private readonly FakeLog _log = new();

    public StandbyTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        SetMembers([1, 2], standby: 2);
    }

    private FleetData Fleet => _log.State.View.Fleet;

    [TestCase(true, "AddLearner 2")]
    [TestCase(false, "")]
    public void Two_voters_keep_their_votes_only_until_the_upgrade_is_finished(bool isFinished, string steps)
    {
        SetMembers([1, 2]);
        Assert.That(Describe(new VoterChange(null, null), isFinished), Is.EqualTo(steps));
    }

    [Test]
    public void A_third_server_and_the_standby_get_their_votes_together()
    {
        AdmitThird();
        Assert.That(Next(), Is.EqualTo("AddVoter 2, AddVoter 3"));
    }

    [Test]
    public void A_silent_standby_gets_no_vote_and_makes_way_only_for_a_spare()
    {
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        Assert.That(Next(lost: "n2"), Is.Null);

        AdmitThird();
        Assert.That(Next(), Is.Null);
        Assert.That(Next(lost: "n2"), Is.EqualTo("Remove 2"));

        SetMembers([1]);
        Assert.That(Next(lost: "n2"), Is.EqualTo("AddLearner 3"));
    }

    [Test]
    public void Removing_one_of_three_leaves_a_standby_even_if_that_is_down([Values("", "n2")] string lost)
    {
        SetMembers([1, 2, 3]);
        _log.Send(new Command { RemoveNode = new RemoveNode { Name = "n3" } });
        Assert.That(Next(lost), Is.EqualTo("Remove 3, AddLearner 2"));
    }

    [Test]
    public void After_a_takeover_no_user_gets_the_number_of_a_lost_one()
    {
        Assert.That(Fleet.Users.NumbersGiven, Is.Zero);
        SetMembers([2]);
        Assert.That(Fleet.Users.NumbersGiven, Is.GreaterThanOrEqualTo(FleetBuilder.Time));
    }

    private void SetMembers(ulong[] ids, ulong standby = 0) =>
        Assert.That(
            _log.Send(
                new Command
                {
                    SetMembers = new SetMembers { RaftIds = { ids }, Standby = standby },
                }
            ).Accepted
        );

    private void AdmitThird()
    {
        _log.Send(new Command { DescribeNode = new DescribeNode { SealKey = ByteString.CopyFromUtf8("k") } }, proposer: 3);
        _log.Send(new Command { AdmitNodes = new AdmitNodes { Admissions = { new Admission("c", "r").ToRecord("n3") } } });
    }

    private string? Next(string lost = "")
    {
        long now = FleetBuilder.Time + TimeSpan.MillisecondsPerHour;
        VoterChange? change = VoterPlanner.Next(
            Fleet,
            Fleet.Membership.Voters,
            node => TimeSpan.FromHours(node.Name == lost ? 1 : 0),
            now,
            new()
        );
        return change is null ? null : Describe(change, allowsStandby: true);
    }

    private string Describe(VoterChange change, bool allowsStandby)
    {
        ILookup<bool, NodeId> members = Fleet.Membership.Voters.ToLookup(id => id == Fleet.Membership.Standby, id => new NodeId(id));
        RaftStatus leader = new FakeRaft(_log).Status with
        {
            Configuration = new ClusterConfiguration(
                members[false],
                learners: members[true],
                addresses: [KeyValuePair.Create(new NodeId(1), "https://n1.invalid:7400")]
            ),
        };
        return string.Join(
            ", ",
            change.ToSteps(Fleet.Membership.Voters, leader, allowsStandby).Operations.Select(step => $"{step.Kind} {step.Id}")
        );
    }
}
