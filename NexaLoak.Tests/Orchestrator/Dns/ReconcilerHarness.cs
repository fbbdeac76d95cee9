using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>Reconcilers of one or more nodes over one log and one domain.</summary>
internal sealed class ReconcilerHarness : IAsyncDisposable
{
    public const string Cluster = "c1";
    public const string Name = "vpn.example.com";

    private readonly List<RunningWork> _running = [];
    private readonly ConcurrentDictionary<string, ScriptedDomain> _names = new();

    public ManualTimeProvider Time { get; } = new();

    public FakeLog Log { get; } = new();

    public ProviderErrors Errors { get; } = new();

    /// <summary>The name that nodes are configured with, unless a test says otherwise.</summary>
    public ScriptedDomain Domain => At(Name);

    public FleetData Fleet => Log.State.View.Fleet;

    /// <summary>Another name.</summary>
    public ScriptedDomain At(string name) => _names.GetOrAdd(name, static name => new ScriptedDomain(name));

    /// <summary>Starts a node's reconciler; it waits until the node leads.</summary>
    public FakeRaft StartNode(ulong id = 1, string name = Name)
    {
        var raft = new FakeRaft(Log, id);
        var reconciler = new Reconciler(
            raft,
            Log.State,
            new FleetProposer(raft, Time),
            new ScriptedDomains(_names, name),
            new ReconcilerOptions { Cluster = Cluster },
            Errors,
            Time,
            NullLoggerFactory.Instance);
        _running.Add(RunningWork.Start(reconciler));
        return raft;
    }

    /// <summary>Also lets a node roll out names.</summary>
    public void StartNameRollout(FakeRaft raft, FakeSecrets secrets) =>
        _running.Add(RunningWork.Start(new NameRollout(
            raft,
            Log.State,
            new FleetProposer(raft, Time),
            new ScriptedDomains(_names, Name),
            secrets,
            new ReconcilerOptions { Cluster = Cluster },
            Time,
            NullLogger<NameRollout>.Instance)));

    /// <summary>Publishes nodes 1 to <paramref name="count"/>, written in term 1.</summary>
    public void Publish(int count)
    {
        for (int node = 1; node <= count; node++)
        {
            Domain.Add(FleetBuilder.Address(node), new RecordOwner(Cluster, $"n{node}", 1));
        }
    }

    public Task UntilAsync(Func<bool> condition, string expectation) => Time.AdvanceUntilAsync(condition, expectation);

    public Task UntilPublishedAsync(params int[] nodes)
    {
        string[] expected = [.. nodes.Select(FleetBuilder.Address).Order(StringComparer.Ordinal)];
        return UntilAsync(() => Domain.Addresses.SequenceEqual(expected), $"the domain holds {string.Join(", ", expected)}");
    }

    /// <summary>Waits until no operation is unfinished.</summary>
    public Task UntilSettledAsync() =>
        UntilAsync(() => Fleet.Operations.Values.All(operation => !operation.IsUnfinished), "every operation has an outcome");

    public async ValueTask DisposeAsync()
    {
        foreach (RunningWork reconciler in _running)
        {
            await reconciler.DisposeAsync();
        }
    }
}
