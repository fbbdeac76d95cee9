using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Membership.Leadership;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>A leader can read the secrets, or hands its leadership to a voter that can.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class StateKeyControllerTests : IDisposable
{
    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly ConcurrentQueue<ulong> _targets = new();
    private readonly SealKey[] _keys = [NewKey(), NewKey(), NewKey()];

    public StateKeyControllerTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
    }

    private FleetData Fleet => _log.State.View.Fleet;

    public void Dispose() => Array.ForEach(_keys, key => key.Dispose());

    [Test]
    public async Task The_first_key_waits_until_the_leader_can_read_it()
    {
        Describe(1);
        await using RunningWork leader = Lead(2);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Describe(2);

        await _time.AdvanceUntilAsync(() => Store(2).KeyIn(Fleet.Secrets) is not null, "the leader has a key");
        Assert.That(Fleet.Secrets.KeyNumber, Is.EqualTo(1));
    }

    [Test]
    public async Task A_leader_without_the_key_tries_each_holder_and_gets_the_key_from_its_successor()
    {
        await SetSecretForAsync(1, 3);
        await using (Lead(2))
        {
            await _time.AdvanceUntilAsync(() => _targets.Count >= 2, "the first transfer fails, and another follows");
        }

        Assert.That(_targets.Take(2), Is.EqualTo([1, 3]));
        await using RunningWork successor = Lead(3);
        await _time.AdvanceUntilAsync(() => Store(2).Read("token") == "value", "the former leader reads the secret");
    }

    [Test]
    public async Task A_leader_that_leaves_keeps_the_key_until_its_successor_replaces_it()
    {
        await SetSecretForAsync(1);
        Assert.That(
            _log.Send(
                new Command
                {
                    RemoveNode = new RemoveNode { Name = "n1", DueUnixMs = 1 },
                }
            ).Reason,
            Is.Empty
        );
        await using (Lead(1))
        {
            await _time.AdvanceUntilAsync(() => Store(2).Read("token") is not null, "the others have the key");
        }

        Assert.That(Store(1).Read("token"), Is.EqualTo("value"));
        await using RunningWork successor = Lead(2);
        await _time.AdvanceUntilAsync(() => Store(1).Read("token") is null, "the key is replaced");
    }

    [Test]
    public async Task A_failing_provider_moves_the_leadership_only_to_a_holder()
    {
        await SetSecretForAsync(1, 3);
        var works = new ReportProviderAccess { Checks = { new ProviderCheckRecord { Provider = ProviderCheck.Dns } } };
        _log.Send(new Command { ReportProviderAccess = works }, proposer: 2);
        _log.Send(new Command { ReportProviderAccess = works }, proposer: 3);

        Assert.That(LeaderChoice.Better(Fleet, [ProviderCheck.Dns], [ProviderCheck.Dns], [2, 3])?.Name, Is.EqualTo("n3"));
    }

    [TestCase(false, "Start nexaloak on a voter that has the key, and check its network: n1.")]
    [TestCase(true, "Put the earlier seal.key back in the data directory of n1,")]
    public async Task Without_a_reachable_holder_the_status_begins_with_a_remedy_that_works(bool hasLostKey, string remedy)
    {
        await SetSecretForAsync(1);
        _log.Send(
            hasLostKey
                ? new Command { DescribeNode = new DescribeNode { SealKey = Store(3).SealKey } }
                : FleetBuilder.Judge(1, NodeHealth.Crashed, ControlState.Unreachable)
        );
        var view = new NodeView
        {
            Name = "n3",
            Leader = "n2",
            IsFresh = true,
            Vpn = VpnReport.Elsewhere with { DocumentError = "The certificate is missing." },
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = FleetBuilder.Time,
        };
        await using RunningWork leader = Lead(2);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(3));
        Assert.That(FleetSummary.Of(Fleet, view).Verdict.You, Does.StartWith(remedy).And.Not.Contain("vpn set"));
        Assert.That(_targets, Is.Empty);

        Describe(1);
        _log.Send(FleetBuilder.Judge(1, NodeHealth.Crashed, ControlState.Reachable));
        await _time.AdvanceUntilAsync(() => _targets.Contains(1UL), "the holder is asked to lead");
        Assert.That(FleetSummary.Of(Fleet, view).Verdict.You, Does.Not.Contain(remedy));
    }

    [Test]
    public async Task A_restored_leader_that_has_yet_to_report_its_seal_key_raises_no_finding()
    {
        await SetSecretForAsync(1);
        _log.Send(new Command { DescribeNode = new DescribeNode() });
        var view = new NodeView
        {
            Name = "n1",
            Leader = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = FleetBuilder.Time,
        };

        Assert.That(Fleet.Nodes["n1"].Profile.SealKey, Is.Empty);
        Assert.That(SecretFindings.Of(Fleet, view), Is.Empty);
    }

    private static SealKey NewKey()
    {
        using var directory = new TempDirectory();
        return SealKey.In(directory.Path);
    }

    private SecretStore Store(int voter) =>
        new(_log.State, _keys[voter - 1], new NodeDescription("c1", $"n{voter}", "", "", "", "", new Dictionary<NodeId, string>()));

    private void Describe(params int[] voters)
    {
        foreach (int voter in voters)
        {
            _log.Send(new Command { DescribeNode = new DescribeNode { SealKey = Store(voter).SealKey } }, (ulong)voter);
        }
    }

    // The other voters report their seal keys only after the first leader is gone.
    private async Task SetSecretForAsync(params int[] holders)
    {
        Describe(holders);
        await using (Lead(1))
        {
            await _time.AdvanceUntilAsync(() => Fleet.Secrets.KeyNumber > 0, "there is a key");
        }

        (ulong number, ByteString text) = Store(1).Seal("token", "value")!.Value;
        var set = new SetSecret
        {
            Name = "token",
            KeyNumber = number,
            Sealed = text,
        };
        Assert.That(_log.Send(new Command { SetSecret = set }).Reason, Is.Empty);
        Describe(1, 2, 3);
    }

    private RunningWork Lead(int voter)
    {
        var raft = new FakeRaft(_log, (ulong)voter)
        {
            OnTransfer = target =>
            {
                _targets.Enqueue(target.Value);
                throw new LeadershipTransferException("It did not answer.");
            },
        };
        raft.Lead(1);
        var proposer = new FleetProposer(raft, _time);
        return RunningWork.Start(
            new StateKeyController(raft, _log.State, proposer, Store(voter), _time, NullLogger<StateKeyController>.Instance)
        );
    }
}
