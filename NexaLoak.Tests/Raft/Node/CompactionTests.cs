using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Node;

/// <summary>The default snapshot policy and log retention, with their byte limits scaled down.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CompactionTests
{
    private const int EntryBytes = 256;

    private static readonly SnapshotPolicy Policy = new() { Bytes = 16 * EntryBytes, IsFixed = false };
    private static readonly RaftOptions Limits = new() { TrailingBytes = 16 * EntryBytes, MaxTrailingBytes = 64 * EntryBytes };

    [Test]
    public void Snapshots_of_a_growing_state_cost_less_than_twice_its_size_and_members_take_turns()
    {
        List<int>[] saved =
        [
            [],
            [],
            [],
        ];
        using DurableCluster cluster = Start(3, Policy, Limits, host => new Blob(grows: true, saved[host.Id.Value - 1]));
        Write(cluster, 300);
        cluster.Hosts.ForEach(static host => host.Crash());
        Write(cluster.Start(), 200);

        Assert.That(saved, Has.All.Count.InRange(3, 5));
        Assert.That(saved.Select(static sizes => sizes.Sum()), Is.All.LessThan(2 * 500));
        Assert.That(saved.SelectMany(static sizes => sizes), Is.Unique);

        DurableHost wiped = cluster.Follower;
        wiped.Wipe();
        wiped.Start();
        cluster.UntilCaughtUp(wiped);
    }

    [Test]
    public void The_log_of_a_small_state_is_limited_in_bytes()
    {
        using DurableCluster cluster = Start(3, Policy, Limits, static _ => new Blob(grows: false, []));
        Write(cluster, 100);
        Assert.That(cluster.Hosts.Select(Retained), Is.All.InRange(16, 17));

        cluster.Follower.Disk.ExtraLatency = 60_000_000;
        Write(cluster, 200);
        Assert.That(Retained(cluster.Leader), Is.InRange(64, 65), "a lagging follower gets more, but not everything");
    }

    [Test]
    public void Explicit_settings_apply_exactly()
    {
        List<int> saved = [];
        using DurableCluster cluster = Start(1, Policy with { Entries = 10 }, Limits with { TrailingEntries = 50 }, _ => new Blob(
            grows: true,
            saved
        ));
        Write(cluster, 100);
        Assert.That((saved.Count, Retained(cluster.Leader)), Is.EqualTo((10, 50)));
    }

    [TestCase("Consensus:ElectionTicks", "20", -1)]
    [TestCase("Groups:MaxGroups", "8", -1)]
    [TestCase("Snapshots:Entries", "100000", 0)]
    [TestCase("consensus:trailingentries", "10000", 1)]
    [TestCase("Consensus:MaxTrailingEntries", "1000000", 2)]
    [TestCase("Groups:SnapshotBytes", "4194304", 3)]
    [TestCase("Groups:TrailingEntries", "1000", 4)]
    [TestCase("ChecksumInterval", "00:00:10", 5)]
    public void Only_a_configured_key_is_explicit_even_with_its_default_value(string key, string value, int position)
    {
        RaftHostOptions options = RaftSettings.Bind(
            new Dictionary<string, string?>
            {
                ["Raft:ClusterId"] = "c",
                ["Raft:NodeId"] = "1",
                ["Raft:Peers:1"] = "http://127.0.0.1:7001",
                ["Raft:Transport:AllowPlaintextOnLoopback"] = "true",
                [$"Raft:{key}"] = value,
            }
        );
        bool[] isExplicit =
        [
            options.Snapshots.IsFixed,
            options.Consensus.TrailingBytes is null,
            options.Consensus.MaxTrailingBytes is null,
            options.Groups.HasFixedSnapshots,
            options.Groups.HasFixedTrailing,
            RaftServices.NodeOptions(options).HasFixedChecksumInterval,
        ];
        Assert.That(isExplicit, Is.EqualTo(isExplicit.Select((_, i) => i == position)));
    }

    private static int Retained(DurableHost host) => (int)(host.Node.Status.SnapshotIndex - host.Node.Status.BaseIndex);

    private static DurableCluster Start(int size, SnapshotPolicy policy, RaftOptions limits, Func<DurableHost, object> machine)
    {
        var cluster = new DurableCluster(size);
        foreach (DurableHost host in cluster.Hosts)
        {
            host.Substitute = machine;
            host.Configure(options => options with { Snapshots = policy, Raft = limits });
        }

        return cluster.Start();
    }

    private static void Write(DurableCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            cluster.Await(cluster.Leader.Node.ProposeAsync(new byte[EntryBytes - Entry.Overhead]).AsTask());
        }

        cluster.Pass(seconds: 1);
    }

    /// <summary>Records the size of each snapshot, in commands.</summary>
    private sealed class Blob(bool grows, List<int> saved) : ISnapshotStateMachine
    {
        private int _size;

        public ReadOnlyMemory<byte> Apply(in Entry entry)
        {
            _size += grows ? 1 : 0;
            return default;
        }

        public IStateMachineSnapshot Capture()
        {
            saved.Add(_size);
            byte[] state = new byte[_size * EntryBytes];
            return StateMachineSnapshot.WrittenBy(content => content.Write(state));
        }

        public void Restore(Stream content) => _size = (int)(content.Length / EntryBytes);
    }
}
