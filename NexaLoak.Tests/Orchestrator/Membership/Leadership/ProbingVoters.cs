using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Orchestrator.Membership.Leadership;

/// <summary>Three voters in virtual time, whose access to a DNS provider and a cloud the test decides. n1 leads at first.</summary>
internal sealed class ProbingVoters : IAsyncDisposable
{
    public const string Dns = ProviderCheck.Dns;
    public const string Cloud = "cloud/one";

    private readonly List<(FakeRaft Raft, ProviderErrors Errors, RunningWork Work)> _voters = [];
    private readonly ConcurrentQueue<int> _leaders = new();
    private int _probes;

    public ProbingVoters(bool isUpgradeFinished = true)
    {
        Log.Send(isUpgradeFinished ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportProviderAccess));
        Log.AddHealthyNodes(3);
        Log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        _voters.AddRange(Enumerable.Range(1, 3).Select(Start));
        Elect(1);
    }

    public ManualTimeProvider Time { get; } = new();

    public FakeLog Log { get; } = new();

    public FleetData Fleet => Log.State.View.Fleet;

    /// <summary>Whether a voter's call to a provider fails now.</summary>
    public Func<int, string, bool> Fails { get; set; } = (_, _) => false;

    /// <summary>A provider that never answers a probe.</summary>
    public string Hanging { get; set; } = "";

    /// <summary>Every voter that has led, in order.</summary>
    public int[] Leaders => [.. _leaders];

    public int Probes => Volatile.Read(ref _probes);

    public string Alerts =>
        string.Join(
            '\n',
            Alarms.Of(Fleet, View).Select(alarm => alarm.Text).Where(text => text.Contains("provider", StringComparison.Ordinal))
        );

    private NodeView View =>
        new()
        {
            Name = $"n{Leaders[^1]}",
            Leader = $"n{Leaders[^1]}",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = Time.GetUtcNow().ToUnixTimeMilliseconds(),
        };

    public void Elect(int leader)
    {
        _leaders.Enqueue(leader);
        FakeRaft next = _voters[leader - 1].Raft;
        FakeRaft[] others = [.. _voters.Select(voter => voter.Raft).Where(raft => raft != next)];
        Array.ForEach(others, raft => raft.Show(Role.Follower, (ulong)_leaders.Count));
        next.Lead(
            (ulong)_leaders.Count,
            default,
            [.. others.Select(raft => new PeerStatus(raft.Id, 0, 1, default(ProgressState), default))]
        );
        _voters.ForEach(voter => voter.Raft.Alter(status => status with { Leader = next.Id, IsReady = true }));
    }

    /// <summary>Lets time pass until a condition holds. The leader's features call their providers every second.</summary>
    public Task UntilAsync(Func<bool> holds, string what) =>
        Eventually.Holds(
            () =>
            {
                int leader = Leaders[^1];
                Array.ForEach(Array.FindAll([Dns, Cloud], provider => Fails(leader, provider)), _voters[leader - 1].Errors.Report);
                Time.Advance(TimeSpan.FromSeconds(1));
                return holds();
            },
            what
        );

    public Task PassAsync(int minutes)
    {
        DateTimeOffset end = Time.GetUtcNow().AddMinutes(minutes);
        return UntilAsync(() => Time.GetUtcNow() >= end, "time passes");
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((_, _, RunningWork work) in _voters)
        {
            await work.DisposeAsync();
        }
    }

    private (FakeRaft, ProviderErrors, RunningWork) Start(int id)
    {
        var raft = new FakeRaft(Log, (ulong)id) { Members = [1, 2, 3], OnTransfer = target => Elect((int)target.Value) };
        var errors = new ProviderErrors();
        var controller = new ProviderAccessController(
            raft,
            Log.State,
            new FleetProposer(raft, Time),
            [new Probe(this, id)],
            errors,
            new LeadershipTransfer(raft, Time, NullLogger<LeadershipTransfer>.Instance),
            Time,
            NullLogger<ProviderAccessController>.Instance
        );
        return (raft, errors, RunningWork.Start(controller));
    }

    private sealed class Probe(ProbingVoters fleet, int voter) : IProviderProbe
    {
        public IEnumerable<string> Providers => [Cloud, Dns];

        public async Task<string> CheckAsync(string provider, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref fleet._probes);
            await Task.Delay(provider == fleet.Hanging ? Timeout.Infinite : 0, cancellationToken);
            return fleet.Fails(voter, provider) ? "No route to host." : "";
        }
    }
}
