using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>The spare n4 is removed while it gets a vote.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class DecommissionTests
{
    private readonly FakeLog _log = new();
    private readonly ManualTimeProvider _time = new();
    private readonly VotingOptions _options = new();

    private long NowUnixMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    [SetUp]
    public void AdmitSpare()
    {
        _log.AddHealthyNodes(4);
        Accept(FleetBuilder.Agree());
        Accept(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        var admission = new AdmissionRecord
        {
            Node = "n4",
            Certificate = "certificate",
            Revocation = "revocation",
        };
        Accept(new Command { AdmitNodes = new AdmitNodes { Admissions = { admission } } });
    }

    [Test]
    public async Task A_server_stays_while_Raft_has_it_as_a_voter()
    {
        FakeRaft raft = Lead(1, 2, 4);
        Remove();
        Assert.That(await StaysAsync(raft));

        raft.Alter(status => status with { Configuration = new ClusterConfiguration([new NodeId(1), new NodeId(2), new NodeId(3)]) });
        Assert.That(await StaysAsync(raft), Is.False);
    }

    [Test]
    public async Task A_server_stays_until_its_promotion_can_no_longer_succeed()
    {
        FakeRaft raft = Lead(1, 2, 3);
        await new FleetProposer(raft, _time).ProposeAsync(
            new Command { SummonNode = new SummonNode { Name = "n4" } },
            1,
            CancellationToken.None
        );
        Remove();
        _time.Advance(_options.ChangeTimeout);
        Assert.That(await StaysAsync(raft));

        _time.Advance(2 * _options.ChangeTimeout);
        Assert.That(await StaysAsync(raft), Is.False);
    }

    private FakeRaft Lead(params ulong[] voters)
    {
        var raft = new FakeRaft(_log) { Members = voters };
        raft.Lead(1);
        return raft;
    }

    private void Remove() =>
        Accept(
            new Command
            {
                RemoveNode = new RemoveNode { Name = "n4", DueUnixMs = NowUnixMs },
            }
        );

    private void Accept(Command command) => Assert.That(_log.Send(command).Reason, Is.Empty);

    private async Task<bool> StaysAsync(FakeRaft raft)
    {
        var proposer = new FleetProposer(raft, _time);
        using var controller = new DecommissionController(
            raft,
            _log.State,
            proposer,
            _options,
            _time,
            NullLogger<DecommissionController>.Instance
        );
        await Internals.ReconcileAsync(controller, 1, CancellationToken.None);
        return _log.State.View.Fleet.Nodes.ContainsKey("n4");
    }
}
