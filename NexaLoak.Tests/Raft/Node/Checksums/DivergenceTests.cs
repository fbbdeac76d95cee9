using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Jepsen.Simulation.Nodes;
using static NexaLoak.Tests.Node.Checksums.ChecksumMachines;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>Replicas that compare their checksums, in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class DivergenceTests
{
    [Test]
    public void A_replica_that_differs_stops_serving_and_is_rebuilt([Values] Kind kind, [Values] bool sessions, [Values] bool leads)
    {
        using DurableCluster cluster = Running(3, kind, sessions);
        DurableHost faulty = leads ? cluster.Leader : cluster.Follower;
        Corrupt(faulty);
        UntilDiverged(cluster, faulty);

        foreach (ReadConsistency consistency in Enum.GetValues<ReadConsistency>())
        {
            Assert.Throws<NotLeaderException>(() => cluster.Await(faulty.Node.ReadBarrierAsync(consistency).AsTask()));
        }

        Assert.That(
            () => cluster.Await(faulty.Node.BackupAsync(Stream.Null)),
            Throws.TypeOf<NotLeaderException>().With.Message.Contains("has diverged")
        );
        Assert.That((HealthOf(faulty), faulty.Node.Status.IsReady), Is.EqualTo((RaftHealthState.Unhealthy, false)));
        Write(cluster, 20);
        Assert.That(cluster.Leader, Is.Not.SameAs(faulty));
        cluster.Until(() => cluster.Leader.Node.Status.DivergedMembers.Contains(faulty.Id), "the leader reports it");
        Assert.That(RaftHealth.Evaluate(cluster.Leader.Node.Status).Reason, Does.Contain($"node {faulty.Id} differs"));

        faulty.Wipe();
        faulty.Start();
        cluster.Pass(seconds: 25);
        Assert.That(cluster.Hosts.Select(HealthOf), Is.All.EqualTo(RaftHealthState.Healthy));
        Assert.That(faulty.Lines, Is.EqualTo(cluster.Leader.Lines).And.Count.EqualTo(23));
    }

    [Test]
    public void It_does_not_lead_after_a_restart_and_still_votes()
    {
        using DurableCluster cluster = Running(3, Kind.Durable);
        (DurableHost leader, DurableHost faulty) = (cluster.Leader, cluster.Follower);
        Corrupt(faulty);
        UntilDiverged(cluster, faulty);
        cluster.Pass(seconds: 2);
        Assert.Throws<LeadershipTransferException>(() => cluster.Await(leader.Node.TransferLeadershipAsync(faulty.Id).AsTask()));
        Assert.That(
            () => cluster.Await(leader.Node.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(leader.Id)).AsTask()),
            Throws.TypeOf<MembershipChangeException>().With.Message.Contains($"node {faulty.Id} has diverged")
        );

        cluster.Hosts.ForEach(host => host.Crash());
        faulty.Start();
        cluster.World.Run(5 * NodeWorld.Second, () => faulty.Node.Status.Role != Role.Follower);
        Assert.That((faulty.Node.Status.IsStateDiverged, faulty.Node.Status.Role), Is.EqualTo((true, Role.Follower)));
        leader.Start();
        Write(cluster, 1);
        cluster.Pass(seconds: 25);
        Assert.That((faulty.Node.Status.IsStateDiverged, leader.Node.Status.IsStateDiverged), Is.EqualTo((true, false)));
    }

    [Test]
    public void A_quorum_recovery_lets_it_lead_as_the_only_survivor()
    {
        using DurableCluster cluster = Running(3, Kind.Durable);
        DurableHost faulty = cluster.Follower;
        Corrupt(faulty);
        UntilDiverged(cluster, faulty);
        cluster.Pass(seconds: 1);
        cluster.Hosts.ForEach(host => host.Crash());

        faulty.Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, faulty.Id, new ClusterConfiguration([faulty.Id])));
        faulty.Start();

        Write(cluster, 1);
        Assert.That(HealthOf(faulty), Is.EqualTo(RaftHealthState.Healthy));
    }

    [Test]
    public void It_serves_again_once_a_comparison_agrees()
    {
        using DurableCluster cluster = Running(3, Kind.Durable);
        DurableHost faulty = cluster.Follower;
        MachineDisk.Image sound = faulty.Store.Current;
        Corrupt(faulty);
        UntilDiverged(cluster, faulty);
        faulty.Store.Reset(sound);
        cluster.Until(() => cluster.Hosts.All(host => HealthOf(host) == RaftHealthState.Healthy), "all are healthy");
        cluster.Await(cluster.Leader.Node.TransferLeadershipAsync(faulty.Id).AsTask());
    }

    [Test]
    public void A_leader_that_differs_sends_no_snapshot_of_its_state([Values] Kind kind)
    {
        using DurableCluster cluster = Running(5, kind);
        DurableHost behind = cluster.Follower;
        behind.Crash();
        cluster.Pass(seconds: 3);
        DurableHost leader = cluster.Leader;
        Corrupt(leader);
        Write(cluster, 40);
        Assert.That(leader.Node.Status.BaseIndex, Is.GreaterThan(behind.Disk.Recovered.LastIndex));
        Assert.That(leader.Node.Status.IsStateDiverged, Is.False, "no comparison was due");

        behind.Start();
        cluster.Until(() => behind.Lines.Count >= 43, "the follower catches up");
        Assert.That(behind.Lines, Has.Count.EqualTo(43).And.None.StartsWith("corrupt"));
    }

    [TestCase(3, false, 2)]
    [TestCase(2, false, 1)]
    [TestCase(3, true, 1)]
    public void Without_a_majority_all_report_it_and_none_stops(int size, bool lastIsWitness, int corrupted)
    {
        using DurableCluster cluster = Running(size, Kind.Durable, lastIsWitness: lastIsWitness);
        List<DurableHost> replicas = [.. cluster.Hosts.SkipLast(lastIsWitness ? 1 : 0)];
        replicas[..corrupted].ForEach(Corrupt);
        cluster.Pass(seconds: 25);

        Assert.That(replicas.Select(HealthOf), Is.All.EqualTo(RaftHealthState.Degraded));
        Assert.That(replicas.Select(host => RaftHealth.Evaluate(host.Node.Status).Reason), Is.All.Contains("no checksum has a majority"));
        Write(cluster, 1);
        replicas.ForEach(host => cluster.Await(host.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask()));
    }

    [Test]
    public void The_backup_of_a_disputed_replica_has_its_own_state([Values] Kind kind)
    {
        using DurableCluster cluster = Disputed(kind, isWiped: false, corruptsLeader: true, out DurableHost sound, out _);
        RequireDispute(cluster);

        Assert.That(BackUp(cluster.Leader), Does.Contain("corrupt"));
        Assert.That(BackUp(sound), Does.Contain(sound.Lines[^1]).And.Not.Contain("corrupt"));

        string BackUp(DurableHost host)
        {
            using var file = new MemoryStream();
            cluster.Await(host.Node.BackupAsync(file));
            return System.Text.Encoding.Latin1.GetString(file.ToArray());
        }
    }

    [Test]
    public void A_copy_of_a_disputed_state_decides_nothing([Values] Kind kind, [Values] bool isWiped)
    {
        using DurableCluster cluster = Disputed(kind, isWiped, corruptsLeader: true, out DurableHost sound, out DurableHost copy);
        RequireDispute(cluster);

        copy.Crash();
        sound.Crash();
        copy.Start();
        cluster.Pass(seconds: 25);
        sound.Start();
        cluster.Pass(seconds: 25);
        RequireDispute(cluster);

        if (cluster.Leader != copy)
        {
            cluster.Await(cluster.Leader.Node.TransferLeadershipAsync(copy.Id).AsTask());
        }

        cluster.Pass(seconds: 25);
        RequireDispute(cluster);
    }

    [Test]
    public void A_dispute_ends_when_the_others_are_rebuilt_from_the_trusted_replica([Values] bool corruptsLeader)
    {
        using DurableCluster cluster = Disputed(Kind.Durable, isWiped: true, corruptsLeader, out DurableHost sound, out _);
        if (cluster.Leader != sound)
        {
            cluster.Await(cluster.Leader.Node.TransferLeadershipAsync(sound.Id).AsTask());
        }

        foreach (DurableHost host in cluster.Hosts.Where(host => host != sound))
        {
            host.Wipe();
            host.Start();
            cluster.Pass(seconds: 25);
        }

        Assert.That(cluster.Hosts.Select(HealthOf), Is.All.EqualTo(RaftHealthState.Healthy));
        Assert.That(cluster.Hosts.Select(host => host.Lines), Is.All.EqualTo(sound.Lines).And.All.None.StartsWith("corrupt"));

        // The copies count from now on.
        Corrupt(sound);
        UntilDiverged(cluster, sound);
    }

    [Test]
    public void A_witness_is_neither_asked_nor_counted()
    {
        using var cluster = new DurableCluster(4, lastIsWitness: true);
        int witnessCalls = 0;
        cluster.Hosts.ForEach(host => Equip(host, Kind.Synchronous, () => Task.FromResult(witnessCalls += host.Id.Value == 4 ? 1 : 0)));
        Write(cluster.Start(), 3);
        Corrupt(cluster.Hosts[2]);
        UntilDiverged(cluster, cluster.Hosts[2]);
        Assert.That((witnessCalls, HealthOf(cluster.Hosts[3])), Is.EqualTo((0, RaftHealthState.Healthy)));
    }

    /// <summary>A node without a checksum ignores the requests and sends none, like an older version.</summary>
    [Test]
    public void Members_that_give_no_checksum_stop_nothing([Values] bool throws)
    {
        using var cluster = new DurableCluster(3);
        Equip(cluster.Hosts[0], Kind.Durable);
        cluster.Hosts[1..].FindAll(_ => throws).ForEach(host => Equip(host, Kind.Durable, () => throw new IOException("No disk.")));
        DurableHost leader = cluster.Start().Leader;
        if (leader != cluster.Hosts[0])
        {
            cluster.Await(leader.Node.TransferLeadershipAsync(cluster.Hosts[0].Id).AsTask());
        }

        DurableHost behind = cluster.LeaveFollowerBehind();
        behind.Start();
        cluster.UntilCaughtUp(behind);
        cluster.Pass(seconds: 25);
        Assert.That(cluster.Hosts.Select(HealthOf), Is.All.EqualTo(RaftHealthState.Healthy));
    }

    [Test]
    public void Equal_replicas_raise_no_alarm_under_load_and_crashes([Values] Kind kind, [Range(1, 3)] int seed)
    {
        using var cluster = new DurableCluster(3, seed: (ulong)seed);
        int computed = 0;
        cluster.Hosts.ForEach(host => Equip(host, kind, () => Task.FromResult(computed++)));
        cluster.Start().Network.IsNoisy = true;
        for (int step = 0; step < 300; step++)
        {
            DurableHost host = cluster.Hosts[cluster.World.Random.Below(3)];
            host.Process?.Node.TryForward(cluster.NextCommand());
            if (step % 20 == 19)
            {
                cluster.Start();
                host.Crash();
            }

            cluster.World.Run(200 * NodeWorld.Millisecond);
            Assert.That(
                cluster.Hosts.Any(static other => other.Process?.Node.Status is { IsStateDiverged: true } or { IsStateDisputed: true }),
                Is.False
            );
        }

        Assert.That(computed, Is.GreaterThan(10));
    }

    [Test]
    public void A_difference_is_found_while_commands_flow([Values] Kind kind)
    {
        using DurableCluster cluster = Running(3, kind);
        (DurableHost leader, DurableHost faulty) = (cluster.Leader, cluster.Follower);
        Corrupt(faulty);
        cluster.Pass(seconds: 7);
        for (int step = 0; step < 3000 && !faulty.Node.Status.IsStateDiverged; step++)
        {
            leader.Node.TryForward(cluster.NextCommand());
            cluster.World.Run(2 * NodeWorld.Millisecond);
        }

        Assert.That(cluster.Hosts.Where(host => host.Node.Status.IsStateDiverged), Is.EqualTo(new[] { faulty }));
    }

    [Test]
    public void A_replica_whose_checksum_takes_longer_than_the_interval_is_judged_too()
    {
        using DurableCluster cluster = Running(3, Kind.Durable);
        DurableHost slow = cluster.Follower;
        slow.Crash();
        Equip(slow, Kind.Durable, TakeLongAsync);
        slow.Start();
        cluster.UntilCaughtUp(slow);
        Corrupt(slow);

        UntilDiverged(cluster, slow);

        Task TakeLongAsync()
        {
            var elapsed = new TaskCompletionSource();
            cluster.World.In(25 * NodeWorld.Second, elapsed.SetResult);
            return elapsed.Task;
        }
    }

    [Test]
    public void A_replica_that_restarts_with_a_wrong_state_serves_no_read([Values] bool allRestart, [Range(0, 2)] int index)
    {
        using DurableCluster cluster = Running(3, Kind.Durable);
        DurableHost faulty = cluster.Hosts[index];
        cluster.Hosts.FindAll(host => allRestart || host == faulty).ForEach(host => host.Crash());
        Corrupt(faulty);
        cluster.Start();

        List<Task> reads = [];
        for (long end = cluster.World.Now + (4 * NodeWorld.Second); cluster.World.Now < end; )
        {
            reads.Add(faulty.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask());
            Assert.That(cluster.World.Run(150 * NodeWorld.Millisecond, () => faulty.Node.Status.IsReady), Is.False);
        }

        Assert.That(faulty.Node.Status.IsStateDiverged);
        Assert.That(reads.Select(read => read.Exception?.InnerException), Is.All.TypeOf<NotLeaderException>());
    }

    [Test]
    public void An_intact_replica_serves_within_a_second_of_its_restart([Values] Kind kind, [Values(1, 3)] int size)
    {
        using DurableCluster cluster = Running(size, kind);
        DurableHost restarted = size == 1 ? cluster.Leader : cluster.Follower;
        restarted.Crash();
        restarted.Start();
        Task read = restarted.Node.WhenReadyAsync();
        cluster.Pass(seconds: 1);
        Assert.That((read.IsCompletedSuccessfully, restarted.Node.Status.IsReady), Is.EqualTo((true, true)));
    }

    [Test]
    public void A_restarted_replica_serves_although_its_leader_compares_nothing()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(1);
        DurableHost updated = cluster.Follower;
        updated.Crash();
        Equip(updated, Kind.Durable);
        updated.Start();
        Task read = updated.Node.WhenReadyAsync();
        cluster.Pass(seconds: 6);
        Assert.That((read.IsCompletedSuccessfully, updated.Node.Status.IsReady), Is.EqualTo((true, true)));
    }

    private static DurableCluster Running(int size, Kind kind, bool sessions = false, bool lastIsWitness = false)
    {
        var cluster = new DurableCluster(size, lastIsWitness: lastIsWitness);
        cluster.Hosts.ForEach(host => Equip(host, kind));
        cluster.Hosts.ForEach(host => host.UsesSessions = sessions);
        Write(cluster.Start(), 3);
        cluster.Pass(seconds: 1);
        return cluster;
    }

    /// <summary>Two replicas differ while the third is away, which then installs the leader's snapshot.</summary>
    private static DurableCluster Disputed(Kind kind, bool isWiped, bool corruptsLeader, out DurableHost sound, out DurableHost copy)
    {
        DurableCluster cluster = Running(3, kind);
        (DurableHost leader, copy) = (cluster.Leader, cluster.Follower);
        DurableHost other = cluster.Hosts.Except([leader, copy]).Single();
        (isWiped ? (Action)copy.Wipe : copy.Crash)();
        sound = corruptsLeader ? other : leader;
        Corrupt(corruptsLeader ? leader : other);
        cluster.Pass(seconds: 25);
        Write(cluster, 40);
        copy.Start();
        cluster.Pass(seconds: 40);
        Assert.That(copy.Lines, Is.EqualTo(leader.Lines));
        return cluster;
    }

    private static void RequireDispute(DurableCluster cluster) =>
        Assert.That(
            cluster.Hosts.Select(host => (host.Node.Status.IsStateDisputed, host.Node.Status.IsStateDiverged)),
            Is.All.EqualTo((true, false))
        );

    private static void Write(DurableCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            DurableHost leader = cluster.Leader;
            byte[] command = cluster.NextCommand();
            cluster.Await(
                leader.UsesSessions ? (Task)leader.Client.ProposeAsync(command).AsTask() : leader.Node.ProposeAsync(command).AsTask()
            );
        }
    }

    private static void Corrupt(DurableHost host) =>
        host.Store.Reset(host.Store.Current with { Lines = host.Lines.Add($"corrupt {host.Id}") });

    private static void UntilDiverged(DurableCluster cluster, DurableHost faulty)
    {
        cluster.Until(() => faulty.Node.Status.IsStateDiverged, "the replica notices");
        Assert.That(cluster.Hosts.Count(host => host.Node.Status.IsStateDiverged), Is.EqualTo(1));
    }

    private static RaftHealthState HealthOf(DurableHost host) => RaftHealth.Evaluate(host.Node.Status).State;
}
