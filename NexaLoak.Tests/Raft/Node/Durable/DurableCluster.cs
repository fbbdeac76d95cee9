using System.Text;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>Real nodes with asynchronous state machines, in virtual time and on the test's thread.</summary>
internal sealed class DurableCluster : IDisposable
{
    private readonly SynchronizationContext? _context = SynchronizationContext.Current;
    private readonly ulong _snapshotEntries;
    private int _commands;

    public DurableCluster(int size, ulong snapshotEntries = 10, ulong seed = 1, bool lastIsWitness = false)
    {
        // Continuations run within the event that ends their wait only where there is no synchronization context.
        SynchronizationContext.SetSynchronizationContext(null);
        World = new NodeWorld(seed, log: null);
        Network = new NodeNetwork(World) { IsBurstExpected = true };
        _snapshotEntries = snapshotEntries;
        NodeId[] ids = [.. Enumerable.Range(1, size).Select(id => new NodeId((ulong)id))];
        var founders = new ClusterConfiguration(ids, witnesses: lastIsWitness ? [ids[^1]] : []);
        Array.ForEach(ids, _ => Add(founders));
    }

    public NodeWorld World { get; }

    public NodeNetwork Network { get; }

    public List<DurableHost> Hosts { get; } = [];

    public DurableHost Leader
    {
        get
        {
            Until(() => SimulatedHost.LeaderOf(Hosts)?.Node.Status.IsReady == true, "a leader is ready");
            return SimulatedHost.LeaderOf(Hosts)!;
        }
    }

    public DurableHost Follower
    {
        get
        {
            DurableHost leader = Leader;
            return Hosts.First(host => host != leader);
        }
    }

    /// <summary>Adds a member's machine, and does not start it.</summary>
    public DurableHost Add(ClusterConfiguration founders)
    {
        var options = new RaftNodeOptions
        {
            Id = new NodeId((ulong)Hosts.Count + 1),
            Configuration = founders,
            Raft = new RaftOptions
            {
                TrailingEntries = 2,
                MaxTrailingEntries = 200,
                SnapshotChunkBytes = 256,
                LogCacheBytes = World.OneIn(2) ? 0 : 1 << 20,
            },
            Snapshots = new SnapshotPolicy { Entries = _snapshotEntries },
        };
        Hosts.Add(new DurableHost(World, Network, options));
        return Hosts[^1];
    }

    public DurableCluster Start()
    {
        Hosts.ForEach(host => host.Start());
        return this;
    }

    public byte[] NextCommand() => Encoding.UTF8.GetBytes($"command {++_commands}");

    /// <summary>Has the leader apply commands, one after the other.</summary>
    public void Propose(int count)
    {
        for (int i = 0; i < count; i++)
        {
            Await(Leader.Node.ProposeAsync(NextCommand()).AsTask());
        }
    }

    /// <summary>Crashes a follower, and compacts the leader's log past it.</summary>
    public DurableHost LeaveFollowerBehind()
    {
        DurableHost follower = Follower;
        Propose(3);
        follower.Crash();
        Pass(seconds: 3);
        Propose(40);
        Pass(seconds: 1);
        Assert.That(Leader.Node.Status.BaseIndex, Is.GreaterThan(follower.Disk.Recovered.LastIndex));
        return follower;
    }

    public void Pass(int seconds) => World.Run(seconds * NodeWorld.Second);

    public void Until(Func<bool> condition, string what)
    {
        if (!World.Run(120 * NodeWorld.Second, condition))
        {
            Assert.Fail($"Waited in vain until {what}: {string.Join("; ", Hosts.Select(Describe))}");
        }
    }

    public void UntilCaughtUp(DurableHost host)
    {
        DurableHost leader = Leader;
        Until(() => host.Node.Status.AppliedIndex == leader.Node.Status.LastIndex, $"node {host.Id} catches up");
        Assert.That(host.Lines, Is.EqualTo(leader.Lines));
    }

    public void Await(Task call)
    {
        Until(() => call.IsCompleted, "the call ends");
        call.GetAwaiter().GetResult();
    }

    public T Await<T>(Task<T> call)
    {
        Await((Task)call);
        return call.Result;
    }

    /// <summary>Waits until the node stops by itself, and returns the reason.</summary>
    public Exception FailureOf(DurableHost host)
    {
        Until(() => host.Node.Completion.IsFaulted, $"node {host.Id} fails");
        return host.Node.Completion.Exception!.InnerException!.InnerException!;
    }

    public void Dispose()
    {
        Hosts.ForEach(host => host.Crash());
        World.Drain();
        SynchronizationContext.SetSynchronizationContext(_context);
    }

    private static string Describe(DurableHost host) =>
        host.Process?.Node.Status is { } status
            ? $"node {host.Id}: {status.Role}, applied {status.AppliedIndex} of {status.LastIndex} {RaftHealth.Evaluate(status).Reason}"
            : $"node {host.Id}: down";
}
