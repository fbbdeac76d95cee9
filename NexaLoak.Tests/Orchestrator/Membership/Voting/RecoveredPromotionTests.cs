using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Membership.Voting;

/// <summary>n1 leads alone after <c>recover</c>, and its state still shows the lost voter n2 as healthy and admitted.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RecoveredPromotionTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly Contacts _contacts;

    public RecoveredPromotionTests()
    {
        _contacts = new Contacts(_time);
        _time.Advance(DateTimeOffset.FromUnixTimeMilliseconds(FleetBuilder.Time).AddHours(1) - _time.GetUtcNow());
        _log.AddHealthyNodes(2);
        _log.Send(FleetBuilder.Agree());
        _log.Send(new Command { DescribeNode = new DescribeNode { SealKey = ByteString.CopyFromUtf8("k") } }, proposer: 2);
        var admission = new AdmissionRecord
        {
            Node = "n2",
            Certificate = "c",
            Revocation = "r",
        };
        _log.Send(new Command { AdmitNodes = new AdmitNodes { Admissions = { admission } } });
    }

    private bool IsPromoted => _log.State.View.Fleet.Nodes["n2"].SummonedUnixMs != 0;

    [Test]
    public async Task A_server_is_promoted_only_once_the_leader_has_heard_from_it()
    {
        await using RunningWork leader = Lead();
        await _time.AdvanceUntilAsync(() => !_log.State.View.Fleet.Membership.Voters.IsEmpty, "the leader has listed the voters");
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(IsPromoted, Is.False);

        _contacts.Hear(2);
        await _time.AdvanceUntilAsync(() => IsPromoted, "n2 is promoted");
    }

    [Test]
    public async Task The_promotion_that_a_lost_leader_began_is_given_up()
    {
        _log.Send(new Command { SummonNode = new SummonNode { Name = "n2" } });
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        Assert.That(IsPromoted);

        await using RunningWork leader = Lead();
        await _time.AdvanceUntilAsync(() => !IsPromoted, "the promotion is given up");
    }

    private RunningWork Lead()
    {
        // The fake can't change its members, so each attempt ends with the announcement.
        var raft = new FakeRaft(_log)
        {
            OnCommitted = command =>
            {
                if (command.SummonNode is not null)
                {
                    throw new OutcomeUnknownException("The answer was lost.");
                }
            },
        };
        raft.Lead(term: 1);
        NullLogger<VoterController> logger = NullLogger<VoterController>.Instance;
        return RunningWork.Start(new VoterController(raft, _log.State, new FleetProposer(raft, _time), _contacts, new(), _time, logger));
    }
}
