using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Versions;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Upgrades;

/// <summary>Two voters and the exit n3, founded by a0c6518 and now all running this version.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class UpgradeFinishTests
{
    private const string OldVersion = "0.1.0";

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly FakeRaft _raft;

    public UpgradeFinishTests()
    {
        _raft = new FakeRaft(_log) { Members = [1, 2] };
        _raft.Lead(1);
        _log.AddHealthyNodes(3);
        _log.Send(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Baseline } } });
        _log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        Run(ServerVersion.Own, 1, 2, 3);
    }

    private FleetData Data => _log.State.View.Fleet;

    [Test]
    public async Task A_manual_upgrade_activates_new_kinds_only_at_the_finish()
    {
        await using RunningWork agreement = RunningWork.Start(
            new CommandVersionGate(_raft, _log.State, new FleetProposer(_raft, _time), _time, NullLogger<CommandVersionGate>.Instance));
        _log.Send(new Command { AnnounceKinds = new AnnounceKinds { Kinds = { CommandKinds.Known } } }, proposer: 1);
        _log.Send(new Command { AnnounceKinds = new AnnounceKinds { Kinds = { CommandKinds.Known } } }, proposer: 2);
        await _time.AdvanceUntilAsync(() => _raft.Barriers > 0, "the leader begins its duty");
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(10));
        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Baseline));
        Assert.That(UpgradeFindings.Of(Data, FleetBuilder.Time).Single().You, Does.Contain("'nexaloak upgrade finish'"));

        await FinishAsync();

        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Known));
        Assert.That(UpgradeFindings.Of(Data, FleetBuilder.Time), Is.Empty);
        Assert.That(FinishAsync, Throws.TypeOf<OperatorException>().With.Message.EqualTo("No upgrade is under way."));
    }

    [TestCase(OldVersion)]
    [TestCase("9.0.0+kinds.80")]
    [TestCase("0.1.0+kinds.many")]
    public void Voters_and_exits_that_were_rolled_back_block_the_finish(string version)
    {
        Run(version, 2, 3);
        AssertRefused("an older version runs on n2 and n3");
        Assert.That(UpgradeFindings.Of(Data, FleetBuilder.Time).Single().Headline, Is.EqualTo("n2 and n3 run an older version"));
    }

    [Test]
    public void An_unreachable_voter_blocks_the_finish()
    {
        _log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        AssertRefused("no contact with n2");
    }

    [Test]
    public void Without_a_leader_the_operator_is_told_to_repeat_the_finish()
    {
        _log.Leader = null;
        AssertRefused("no leader", "try again later or on another voter.");
    }

    [Test]
    public async Task The_finish_survives_a_leader_change_that_loses_its_answer()
    {
        _raft.OnCommitted = _ =>
        {
            _raft.OnCommitted = _ => { };
            _raft.Lead(2);
            throw new OutcomeUnknownException("The leader changed.");
        };

        Assert.That(await FinishAsync(), Does.StartWith("The upgrade is over."));
        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Known));
    }

    [Test]
    public async Task A_rollout_is_finished_only_when_it_is_installed()
    {
        BeginRollout();
        AssertRefused("still being installed");
        _log.Send(new Command { StepRollout = new StepRollout { Done = true } });

        await FinishAsync();

        Assert.That(Data.Rollout, Is.Null);
        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Known));
    }

    [TestCase(true, "The upgrade is over.")]
    [TestCase(false, "The failed rollout is abandoned. Each server keeps")]
    public async Task Without_new_commands_the_finish_also_waits_for_the_outcome_and_reports_it(bool succeeds, string output)
    {
        _log.Send(FleetBuilder.Agree());
        BeginRollout();
        Assert.That(FinishAsync, Throws.TypeOf<OperatorException>().With.Message.Contains("still being installed"));
        _log.Send(new Command { StepRollout = succeeds ? new StepRollout { Done = true } : new StepRollout { Failure = "disk full" } });

        Assert.That(await FinishAsync(), Does.StartWith(output));
        Assert.That(Data.Rollout, Is.Null);
    }

    [Test]
    public async Task A_failed_rollout_is_abandoned_without_activating_anything()
    {
        Run(OldVersion, 2);
        BeginRollout();
        _log.Send(new Command { StepRollout = new StepRollout { Failure = "disk full" } });

        Assert.That(await FinishAsync(), Does.Contain("abandoned").And.Contain("n2"));
        Assert.That(Data.Rollout, Is.Null);
        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Baseline));
    }

    [Test]
    public void After_the_finish_an_old_exit_gets_no_vote_until_it_is_upgraded()
    {
        Run(OldVersion, 3);
        Assert.That(NextVoter(), Is.EqualTo("n3"), "before the finish both versions vote");

        _log.Send(FleetBuilder.Agree());
        Assert.That(NextVoter(), Is.Null);
        Assert.That(UpgradeFindings.Of(Data, FleetBuilder.Time).Single().Headline, Is.EqualTo("n3 runs an older version"));

        Run(ServerVersion.Own, 3);
        Assert.That(NextVoter(), Is.EqualTo("n3"));
    }

    [Test]
    public void A_voter_that_is_rolled_back_after_the_finish_is_reported()
    {
        _log.Send(FleetBuilder.Agree());
        Run(OldVersion, 2);
        Assert.That(UpgradeFindings.Of(Data, FleetBuilder.Time).Single().You, Does.Contain("n2").And.Contain("join it again"));
    }

    private string? NextVoter()
    {
        FleetMembership admitted = Data.Membership with { Admissions = Data.Membership.Admissions.Add("n3", new Admission("c", "r")) };
        const long HourLater = FleetBuilder.Time + 3_600_000;
        return VoterPlanner.Next(Data with { Membership = admitted }, [1, 2], _ => TimeSpan.Zero, HourLater, new())?.Comes?.Name;
    }

    private void Run(string version, params ulong[] nodes) => Array.ForEach(nodes, node =>
        _log.Send(new Command { DescribeNode = new DescribeNode { Version = version, SealKey = ByteString.CopyFromUtf8("k") } }, node));

    private void BeginRollout() => _log.Send(new Command { BeginRollout = new BeginRollout { Hash = new string('a', 64), Version = "2" } });

    private void AssertRefused(string cause, string remedy = "run 'nexaloak upgrade finish' again.")
    {
        Assert.That(FinishAsync, Throws.TypeOf<OperatorException>().With.Message.Contains(cause).And.Message.EndsWith(remedy));
        Assert.That(Data.AgreedKinds, Is.EqualTo(CommandKinds.Baseline));
    }

    private async Task<string> FinishAsync()
    {
        var requests = new FleetRequests(_log.State, new FleetProposer(_raft, _time), _time);
        using var updates = new FleetUpdates(_raft, _log.State, requests, _time);
        Task<UpgradeFinishResponse> finish = new UpgradeFinisher(_raft, requests, updates, _time).FinishAsync(CancellationToken.None);
        await _time.AdvanceUntilAsync(() => finish.IsCompleted, "the finish returns");
        return UpgradesV1.Describe(await finish);
    }
}
