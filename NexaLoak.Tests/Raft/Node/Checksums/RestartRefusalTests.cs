using System.Collections.Immutable;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.StateMachine;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>What a replica does if it has not reproduced its state, in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RestartRefusalTests
{
    [Test]
    public void A_refused_replica_names_the_member_and_keeps_the_rollback_possible()
    {
        using DurableCluster cluster = Running(3, () => new Counter());
        cluster.Hosts.ForEach(host => Deploy(cluster, host, () => new Counter(version: 2)));
        DurableHost updated = cluster.Follower;
        var faulty = new Counter(factor: 2, version: 2);
        Deploy(cluster, updated, () => faulty);
        Add(cluster, times: 30);

        Assert.That(ReasonOf(updated), Does.Contain("State.Total has other values").And.Contain("start the previous version"));
        Assert.Throws<NotLeaderException>(() => cluster.Await(updated.Node.ReadBarrierAsync(ReadConsistency.Stale).AsTask()));
        Assert.Throws<NotLeaderException>(() => cluster.Await(faulty.WaitUntilAsync(static _ => true)));
        Assert.Throws<NotLeaderException>(() => cluster.Await(updated.Node.TakeSnapshotAsync()));
        Assert.Throws<MembershipChangeException>(() => cluster.Await(cluster.Leader.Node.ActivateVersionAsync(2)));
        var previous = new Counter();
        Deploy(cluster, updated, () => previous);
        Assert.That((updated.Node.Status.IsReady, previous.State.Total), Is.EqualTo((true, 31)));
    }

    [Test]
    public void A_large_state_is_checked_by_its_replies_after_a_crash_and_by_its_checksum_after_a_stop([Values] bool crashes)
    {
        string padding = new('x', 1 << 20);
        using DurableCluster cluster = Running(1, () => new Counter(padding: padding));
        DurableHost host = cluster.Leader;
        cluster.Await(crashes ? Task.CompletedTask : host.Node.StopAsync());
        Deploy(cluster, host, () => new Counter(factor: 2, padding));
        Assert.That(ReasonOf(host), Does.Contain(crashes ? "has another result" : "State.Total"));
        Deploy(cluster, host, () => new Counter(padding: padding));
        Assert.That(host.Node.Status.IsReady);
    }

    [Test]
    public void Added_members_are_rolled_back_from_a_snapshot_that_is_newer_than_the_checksum()
    {
        string padding = new('x', 1 << 20);
        using DurableCluster cluster = Running(1, () => new ExtendedCounter(padding));
        DurableHost host = cluster.Leader;
        cluster.Await(host.Node.TakeSnapshotAsync());
        cluster.Pass(seconds: 1);
        Deploy(cluster, host, () => new RenamedCounter());
        Assert.That(ReasonOf(host), Does.Contain("has data in State.Total"));
        Deploy(cluster, host, () => new Counter(padding: padding));
        Assert.That(host.Node.Status.IsReady);
    }

    [Test]
    public void An_acceptance_lasts_for_that_change_and_then_expires()
    {
        using DurableCluster cluster = Running(3, () => new Counter());
        Assert.That(DeployToAll(factor: 2), Is.All.False);
        DateTimeOffset until = NodeWorld.TimeOfDay(cluster.World.Now + NodeWorld.Second);
        cluster.Hosts.ForEach(host => host.Configure(options => options with { AcceptChangedStateUntil = until }));
        Assert.That(DeployToAll(factor: 2), Is.All.True);
        Assert.That(DeployToAll(factor: 2), Is.All.True);
        Assert.That(DeployToAll(factor: 3), Is.All.False);

        List<bool> DeployToAll(int factor)
        {
            cluster.Hosts.ForEach(static host => host.Crash());
            cluster.Hosts.ForEach(host => host.Substitute = _ => new Counter(factor));
            cluster.Start().Pass(seconds: 40);
            return cluster.Hosts.ConvertAll(static host => host.Node.Status.IsReady);
        }
    }

    [Test]
    public void A_backup_is_not_restored_with_a_renamed_member()
    {
        using DurableCluster cluster = Running(1, () => new Counter());
        DurableHost host = cluster.Leader;
        using var backup = new MemoryStream();
        cluster.Await(host.Node.BackupAsync(backup));
        backup.Position = 0;
        host.Wipe();
        host.Disk.Prepare(storage => ClusterBackup.RestoreAsync(backup, storage, new ClusterConfiguration([host.Id])));

        Deploy(cluster, host, () => new RenamedCounter());
        Assert.That(ReasonOf(host), Does.Contain("has data in State.Total"));
        Deploy(cluster, host, () => new Counter());
        Assert.That(host.Node.Status.IsReady);
    }

    [Test]
    public void A_survivor_without_a_quorum_still_takes_a_backup()
    {
        using DurableCluster cluster = Running(3, () => new Counter());
        DurableHost survivor = cluster.Leader;
        ulong acknowledged = survivor.Node.Status.AppliedIndex;
        cluster.Hosts.ForEach(static host => host.Crash());
        Deploy(cluster, survivor, () => new Counter());
        Assert.That(cluster.Await(survivor.Node.BackupAsync(Stream.Null)).Id.Index, Is.EqualTo(acknowledged));
    }

    [TestCase(1, 1, 2, false, "its checksum is")]
    [TestCase(2, 1, 2, false, "its checksum is")]
    [TestCase(2, 2, 2, true, "has another result")]
    [TestCase(2, 2, 1, true, "^$")]
    public void A_hand_written_state_machine_is_checked_too(int version, int checksumVersion, int factor, bool replies, string reason)
    {
        using DurableCluster cluster = Running(1, () => new PlainCounter(1, 1, 1, replies));
        DurableHost host = cluster.Leader;
        cluster.Await(host.Node.StopAsync());
        Deploy(cluster, host, () => new PlainCounter(version, checksumVersion, factor, replies));
        Assert.That(ReasonOf(host), Does.Match(reason));
    }

    /// <summary>Returns at the acknowledgement of the first command.</summary>
    private static DurableCluster Running(int size, Func<object> create)
    {
        var cluster = new DurableCluster(size);
        cluster.Hosts.ForEach(host => host.Substitute = _ => create());
        cluster.Start().Pass(seconds: 3);
        Add(cluster, times: 1);
        return cluster;
    }

    private static void Add(DurableCluster cluster, int times)
    {
        for (int i = 0; i < times; i++)
        {
            cluster.Await(cluster.Leader.Node.ProposeAsync("1"u8.ToArray()).AsTask());
        }
    }

    private static void Deploy(DurableCluster cluster, DurableHost host, Func<object> create)
    {
        host.Crash();
        host.Substitute = _ => create();
        host.Start();
        cluster.Pass(seconds: 4);
    }

    private static string ReasonOf(DurableHost host) => RaftHealth.Evaluate(host.Node.Status).Reason;

    private sealed record Tally(int Total, string Padding);

    private sealed record RenamedTally(int Sum, string Padding);

    private sealed class Counter(int factor = 1, string padding = "", int version = 1) : JsonStateMachine<Tally, int, int>(new(0, padding))
    {
        public override int Version => version;

        protected override int VersionOf(int command) => 1;

        protected override (Tally, int) Apply(Tally state, int command) =>
            (state with { Total = state.Total + (factor * command) }, factor * command);
    }

    private sealed record ExtendedTally(int Total, string Padding)
    {
        public ImmutableList<int> Limits { get; init; } = [100];

        public ImmutableList<int> Digits => [Total / 10, Total % 10];
    }

    private sealed class ExtendedCounter(string padding) : JsonStateMachine<ExtendedTally, int, int>(new(0, padding))
    {
        protected override (ExtendedTally, int) Apply(ExtendedTally state, int command) =>
            (state with { Total = state.Total + command }, command);
    }

    private sealed class RenamedCounter() : JsonStateMachine<RenamedTally, int, int>(new(0, ""))
    {
        protected override (RenamedTally, int) Apply(RenamedTally state, int command) =>
            (state with { Sum = state.Sum + command }, command);
    }

    private sealed class PlainCounter(int version, int checksumVersion, int factor, bool replies)
        : IStateMachine,
            IStateChecksum,
            IVersionedStateMachine
    {
        private int _total;

        public int Version => version;

        public int ChecksumVersion => checksumVersion;

        public ReadOnlyMemory<byte> Apply(in Entry entry)
        {
            _total += factor;
            return replies ? BitConverter.GetBytes(_total) : [];
        }

        public int GetRequiredVersion(ReadOnlySpan<byte> command) => 1;

        public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) =>
            new((ulong)(_total + (1000 * checksumVersion)));
    }
}
