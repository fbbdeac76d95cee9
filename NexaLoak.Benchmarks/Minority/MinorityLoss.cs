using System.Diagnostics;
using System.Globalization;
using NexaLoak.Benchmarks.Consensus;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Transport;

namespace NexaLoak.Benchmarks.Minority;

/// <summary>
/// Whether a dead minority or a slow disk slows the others down: commit latency of five nodes in one process, with all of them well and with each fault, by turns in
/// one run, so that the ratio does not depend on the machine. <c>minority [--rounds N] [--commits N]</c>
/// </summary>
internal static class MinorityLoss
{
    private const double Goal = 1.2;
    private static readonly TimeSpan Sync = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static async Task<int> RunAsync(string[] args)
    {
        if (Read(args) is not { } options)
        {
            await Console.Error.WriteLineAsync("Usage: minority [--rounds 1..1000] [--commits 10..100000]");
            return 2;
        }

        var network = new InMemoryNetwork();
        NodeId[] ids = [.. Enumerable.Range(1, 5).Select(id => new NodeId((ulong)id))];
        DelayedStorage[] storages = [.. ids.Select(_ => new DelayedStorage(Sync))];
        RaftNode[] nodes = [.. ids.Select((id, i) => Start(id, ids, storages[i], network))];
        List<double> healthy = [];
        List<double> crippled = [];
        List<double> slowFollower = [];
        List<double> slowLeader = [];
        try
        {
            RaftNode leader = await LeaderAsync(nodes);
            await MeasureAsync(leader, options.Commits, []);
            for (int round = 0; round < options.Rounds; round++)
            {
                await MeasureAsync(leader, options.Commits, healthy);
                foreach (NodeId dead in ids.Where(id => id != leader.Id).Take(2))
                {
                    network.Isolate(dead, ids);
                }

                await MeasureAsync(leader, options.Commits, crippled);
                network.Heal();
                await CaughtUpAsync(leader);
                await MeasureSlowDiskAsync(leader, storages[Array.FindIndex(nodes, node => node != leader)], options.Commits, slowFollower);
            }

            // Once: a node waits longer each time before it hands over.
            storages[Array.IndexOf(nodes, leader)].Sync = SlowSync;
            await MeasureAsync(await SuccessorAsync(nodes, leader), options.Commits, slowLeader);
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
            await Task.WhenAll(storages.Select(storage => storage.DisposeAsync().AsTask()));
        }

        return Report(options, healthy, [("two cut off", crippled), ("a follower's disk slow", slowFollower), ("after the hand-over", slowLeader)]);
    }

    private static RaftNode Start(NodeId id, NodeId[] ids, DelayedStorage storage, InMemoryNetwork network)
    {
        var options = new RaftNodeOptions { Id = id, Configuration = new ClusterConfiguration(ids) };
        var node = new RaftNode(options, storage, network.CreateTransport(id), new NoReplyMachine());
        node.Start();
        return node;
    }

    private static async Task<RaftNode> LeaderAsync(RaftNode[] nodes)
    {
        RaftNode? leader = null;
        await UntilAsync(() => (leader = Array.Find(nodes, node => node.Status.Role == Role.Leader)) is not null, "no leader was elected");
        return leader!;
    }

    /// <summary>Writes through a leader whose disk is slow until another one leads.</summary>
    private static async Task<RaftNode> SuccessorAsync(RaftNode[] nodes, RaftNode slow)
    {
        long began = Stopwatch.GetTimestamp();
        try
        {
            await MeasureAsync(slow, (int)(Patience / SlowSync), []);
            throw new InvalidOperationException("The measurement failed: a leader whose disk is slow leads on.");
        }
        catch (Exception refusal) when (refusal is NotLeaderException or ProposalDroppedException or OutcomeUnknownException)
        {
            RaftNode next = await LeaderAsync([.. nodes.Except([slow])]);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"A leader whose disk got slow has handed over after {Stopwatch.GetElapsedTime(began).TotalSeconds:F1} s."));
            return next;
        }
    }

    /// <summary>The commits in flight to a member that was away must not burden the next measurement.</summary>
    private static Task CaughtUpAsync(RaftNode leader)
        => UntilAsync(() => leader.Status is var status && status.Peers.All(peer => peer.Match == status.LastIndex), "the members do not catch up");

    private static async Task UntilAsync(Func<bool> condition, string complaint)
    {
        long began = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new InvalidOperationException($"The measurement failed: {complaint}.");
            }

            await Task.Delay(10);
        }
    }

    private static async Task MeasureAsync(RaftNode leader, int commits, List<double> milliseconds)
    {
        byte[] command = new byte[16];
        for (int i = 0; i < commits; i++)
        {
            long began = Stopwatch.GetTimestamp();
            await leader.ProposeAsync(command);
            milliseconds.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }
    }

    private static async Task MeasureSlowDiskAsync(RaftNode leader, DelayedStorage disk, int commits, List<double> milliseconds)
    {
        disk.Sync = SlowSync;
        await MeasureAsync(leader, commits, milliseconds);
        disk.Sync = Sync;
        await CaughtUpAsync(leader);
    }

    private static int Report((int Rounds, int Commits) options, List<double> healthy, (string What, List<double> Values)[] faults)
    {
        Console.WriteLine($"5 nodes, {options.Rounds} rounds of {options.Commits} commits, simulated syncs of {Sync.Milliseconds} ms, slow ones of {SlowSync.Milliseconds} ms");
        foreach ((string what, List<double> values) in faults.Prepend(("all well", healthy)))
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what,-23} p50 {At(values, 0.5):F2} ms, p99 {At(values, 0.99):F2} ms, ratio of the medians {Ratio(values):F2}"));
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"goal: at most {Goal:F1}"));
        return faults.All(fault => Ratio(fault.Values) <= Goal) ? 0 : 1;

        double Ratio(List<double> values) => At(values, 0.5) / At(healthy, 0.5);
    }

    private static double At(List<double> values, double share) => values.Order().ElementAt((int)(share * (values.Count - 1)));

    private static (int Rounds, int Commits)? Read(string[] args)
    {
        (int rounds, int commits) = (10, 500);
        for (int i = 0; i < args.Length; i += 2)
        {
            if (i + 1 == args.Length || !int.TryParse(args[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out int value))
            {
                return null;
            }

            switch (args[i])
            {
                case "--rounds" when value is >= 1 and <= 1000:
                    rounds = value;
                    break;
                case "--commits" when value is >= 10 and <= 100_000:
                    commits = value;
                    break;
                default:
                    return null;
            }
        }

        return (rounds, commits);
    }
}
