using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Storage;
using Raft.Jepsen.Simulation.Nodes;
using static NexaLoak.Tests.Node.Durable.DiskMachine;

namespace NexaLoak.Tests.Node.Durable;

public sealed class DurableSnapshotTests
{
    [Test]
    public void Compaction_copies_no_state()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(60);
        cluster.Pass(seconds: 1);
        foreach (DurableHost host in cluster.Hosts)
        {
            Assert.That(host.Disk.Recovered.Base.Index, Is.GreaterThan(30));
            Assert.That(host.Disk.Recovered.Snapshot!.Size, Is.EqualTo(1));
            Assert.That(host.Machine.Steps, Has.None.EqualTo(Step.Capture));
        }
    }

    [Test]
    public void The_log_is_kept_until_the_flush_ends()
    {
        using DurableCluster cluster = new DurableCluster(1, snapshotEntries: 1000).Start();
        DurableHost host = cluster.Leader;
        var flushed = new TaskCompletionSource();
        host.OnStep = (step, _) => step == Step.Flush ? flushed.Task : Task.CompletedTask;
        cluster.Propose(20);
        Task<SnapshotMetadata> taken = host.Node.TakeSnapshotAsync();
        cluster.Pass(seconds: 5);
        Assert.That(host.Node.Status.BaseIndex, Is.Zero);

        flushed.SetResult();
        Assert.That(cluster.Await(taken).Id.Index, Is.EqualTo(host.Store.Flushed.Position.Index));
        Assert.That(host.Node.Status.BaseIndex, Is.Positive);
    }

    [Test]
    public void A_lagging_follower_gets_one_export_and_then_drops_its_copy()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        follower.Start();
        cluster.UntilCaughtUp(follower);
        cluster.Pass(seconds: 1);

        Assert.That(cluster.Leader.Machine.Steps, Has.One.EqualTo(Step.Capture));
        Assert.That(follower.Machine.Steps, Has.One.EqualTo(Step.Restore));
        Assert.That(cluster.Hosts.Select(host => host.Disk.Recovered.Snapshot!.Size), Is.All.EqualTo(1));
    }

    [Test]
    public void A_leader_whose_state_is_ahead_of_its_stored_commit_index_exports_to_its_only_follower()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        DurableHost leader = cluster.Leader;
        cluster.Propose(1);
        cluster.Hosts.ForEach(host => host.Crash());
        Assert.That(leader.Store.Current.Position.Index, Is.GreaterThan(leader.Disk.Recovered.HardState.Commit));

        leader.Start();
        follower.Start();

        cluster.UntilCaughtUp(follower);
    }

    [Test]
    public void A_wiped_founder_that_took_a_snapshot_of_its_bootstrap_entry_rejoins()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(3);
        cluster.Pass(seconds: 2);
        DurableHost wiped = cluster.Follower;
        wiped.Wipe();
        cluster.Hosts.ForEach(host => cluster.Network.Cut(host.Id, wiped.Id, 3 * NodeWorld.Second));
        wiped.Start();
        cluster.Pass(seconds: 1);

        Assert.That(cluster.Await(wiped.Node.TakeSnapshotAsync()).Id.Index, Is.EqualTo(1));

        cluster.UntilCaughtUp(wiped);
    }

    [Test]
    public void Checkpoints_wait_for_a_slow_transfer_and_resume_after_it()
    {
        using DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        DurableHost leader = cluster.Leader;
        cluster.Network.DropLargeMessages(follower.Id, duration: 5_000_000);
        follower.Start();
        cluster.Until(() => leader.Machine.Steps.Contains(Step.Capture), "the leader exports its state");
        cluster.Propose(50);
        cluster.UntilCaughtUp(follower);

        Assert.That(leader.Machine.Steps, Has.One.EqualTo(Step.Capture));
        cluster.Until(() => leader.Node.Status.SnapshotIndex == leader.Node.Status.LastIndex, "the leader takes a checkpoint");
    }

    [Test]
    public void A_new_member_gets_the_state_and_keeps_the_configuration_across_a_restart()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(40);
        DurableHost joiner = cluster.Add(ClusterConfiguration.Empty);
        joiner.Start();
        ClusterConfiguration members = cluster.Await(
            cluster.Leader.Node.ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(joiner.Id)).AsTask()
        );
        cluster.UntilCaughtUp(joiner);
        joiner.Crash();
        joiner.Start();
        cluster.Propose(40);
        cluster.UntilCaughtUp(joiner);
        cluster.Pass(seconds: 1);

        Assert.That(cluster.Hosts.Select(host => host.Disk.Recovered.Snapshot!.Configuration), Is.All.EqualTo(members));
    }

    [Test]
    public void A_crash_in_the_middle_of_a_restore_restores_again([Values] bool keepsWrites)
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        follower.OnStep = (step, _) => step == Step.Restore ? new TaskCompletionSource().Task : Task.CompletedTask;
        follower.WritesKept = unflushed => keepsWrites ? unflushed : 0;
        follower.Start();
        cluster.Until(() => follower.Machine.Steps.Contains(Step.Restore), "the follower restores");
        follower.Crash();

        follower.OnStep = (_, _) => Task.CompletedTask;
        follower.Start();
        cluster.UntilCaughtUp(follower);
        Assert.That(follower.Machine.Steps, Has.One.EqualTo(Step.Restore));
    }

    [Test]
    public void A_state_machine_that_holds_the_stored_snapshot_does_not_read_it()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        follower.OnStep = (step, _) => step == Step.Flush ? new TaskCompletionSource().Task : Task.CompletedTask;
        follower.Start();
        cluster.Until(() => follower.Machine.Steps.Contains(Step.Flush), "the follower has restored");
        follower.Crash();
        Assert.That(follower.Disk.Recovered.Snapshot!.Size, Is.GreaterThan(1));

        follower.OnStep = (_, _) => Task.CompletedTask;
        follower.Start();
        cluster.Until(() => follower.Disk.Recovered.Snapshot!.Size == 1, "a checkpoint replaces the snapshot");
        cluster.UntilCaughtUp(follower);
        Assert.That(follower.Storage.SnapshotsOpened, Is.Zero);
    }

    [Test]
    public void A_corrupt_snapshot_never_reaches_a_durable_state_machine()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        follower.Start();
        follower.Storage.CorruptsSnapshots = true;
        int restores = 0;
        follower.OnStep = (step, _) => Task.FromResult(restores += step == Step.Restore ? 1 : 0);

        Assert.That(cluster.FailureOf(follower), Is.TypeOf<StorageCorruptedException>());
        Assert.That(follower.Storage.SnapshotsOpened, Is.EqualTo(1));
        Assert.That(restores, Is.Zero);
    }

    [Test]
    public void A_failed_export_is_reported_and_tried_again_later()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost follower = cluster.LeaveFollowerBehind();
        DurableHost leader = cluster.Leader;
        leader.OnStep = (step, _) => step == Step.Capture ? throw new FileNotFoundException("no scratch file") : Task.CompletedTask;
        follower.Start();
        cluster.Pass(seconds: 12);
        Assert.That(leader.Node.Status.SnapshotFailure?.Message, Is.EqualTo("no scratch file"));
        Assert.That(leader.Machine.Steps.Count(step => step == Step.Capture), Is.InRange(2, 3));
        Assert.That(() => cluster.Await(leader.Node.BackupAsync(Stream.Null)), Throws.Exception.With.Message.EqualTo("no scratch file"));

        leader.OnStep = (_, _) => Task.CompletedTask;
        cluster.UntilCaughtUp(follower);
        Assert.That(leader.Node.Status.SnapshotFailures, Is.Zero);
    }

    [Test]
    public void A_witness_needs_no_export_and_restarts_without_a_state()
    {
        using DurableCluster cluster = new DurableCluster(3, lastIsWitness: true).Start();
        DurableHost witness = cluster.Hosts[^1];
        foreach (int missed in new[] { 0, 40, 0 })
        {
            cluster.Propose(3);
            cluster.Until(() => witness.Node.Status.AppliedIndex == cluster.Hosts[0].Node.Status.LastIndex, "the witness catches up");
            witness.Crash();
            cluster.Pass(seconds: 3);
            cluster.Propose(missed);
            witness.Start();
        }

        Assert.That(() => cluster.Await(witness.Node.BackupAsync(Stream.Null)), Throws.TypeOf<NotSupportedException>());
        Assert.That(witness.Lines, Is.Empty);
        Assert.That(cluster.Leader.Machine.Steps, Has.None.EqualTo(Step.Capture));
    }
}
