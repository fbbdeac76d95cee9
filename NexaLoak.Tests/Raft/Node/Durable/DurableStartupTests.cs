using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;
using static NexaLoak.Tests.Node.Durable.DiskMachine;

namespace NexaLoak.Tests.Node.Durable;

public sealed class DurableStartupTests
{
    [Test]
    public void A_restart_applies_no_command_again_and_opens_no_snapshot()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = cluster.Leader;
        cluster.Propose(25);
        host.Crash();
        host.Start();
        cluster.Propose(1);

        Assert.That(host.Machine.Batches.SelectMany(batch => batch), Is.EqualTo(new[] { "command 26" }));
        Assert.That(host.Lines, Has.Count.EqualTo(26));
        Assert.That(host.Storage.SnapshotsOpened, Is.Zero);
    }

    [Test]
    public void Batches_that_a_power_cut_loses_are_applied_again()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = cluster.Leader;
        cluster.Propose(25);
        string[] before = [.. host.Lines];
        host.WritesKept = _ => 0;
        host.Crash();
        Assert.That(host.Lines, Has.Count.InRange(1, 24));

        host.Start();
        Assert.That(cluster.Leader.Lines, Is.EqualTo(before));
    }

    [Test]
    public void A_state_machine_ahead_of_the_stored_commit_index_commits_nothing_by_itself()
    {
        using DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1000).Start();
        DurableHost host = cluster.Leader;
        cluster.Propose(5);
        cluster.Hosts.ForEach(member => member.Crash());
        ulong committed = host.Disk.Recovered.HardState.Commit;
        Assert.That(host.Store.Current.Position.Index, Is.GreaterThan(committed));

        host.Start();
        cluster.Pass(seconds: 5);
        Assert.That((host.Node.Status.CommitIndex, host.Node.Status.AppliedIndex), Is.EqualTo((committed, committed)));
        Task<SnapshotMetadata> backup = host.Node.BackupAsync(Stream.Null);
        cluster.Pass(seconds: 5);
        Assert.That(backup.IsCompleted, Is.False, "the state is newer than the applied index");

        cluster.Start().Propose(1);
        cluster.UntilCaughtUp(host);
        cluster.Await(backup);
        Assert.That(host.Lines, Has.Count.EqualTo(6));
    }

    [Test]
    public void A_lost_state_is_rebuilt_while_the_log_is_complete()
    {
        using DurableCluster cluster = new DurableCluster(1, snapshotEntries: 1000).Start();
        DurableHost host = Stopped(cluster);
        host.Store.Reset(MachineDisk.Image.Empty);
        host.Start();
        Assert.That(cluster.Leader.Lines, Has.Count.EqualTo(25));
    }

    [Test]
    public void A_lost_state_is_refused_once_the_log_is_compacted()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = Stopped(cluster);
        host.Store.Reset(MachineDisk.Image.Empty);
        AssertRefused(cluster, host, "its data is lost or an older copy");
    }

    [Test]
    public void The_state_of_another_cluster_is_refused_although_index_and_term_match()
    {
        MachineDisk.Image foreign;
        using (DurableCluster other = new DurableCluster(1, seed: 2).Start())
        {
            foreign = Stopped(other).Store.Current;
        }

        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = Stopped(cluster);
        Assert.That(foreign.Position.Index, Is.EqualTo(host.Store.Current.Position.Index));
        host.Store.Reset(foreign);
        AssertRefused(cluster, host, "another node or cluster");
    }

    [Test]
    public void A_state_that_is_ahead_of_the_log_is_refused()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = Stopped(cluster);
        host.ReplaceRaftStorage(host.Disk.StorageId);
        AssertRefused(cluster, host, "the Raft storage is an older copy");
    }

    [TestCase(0, "damaged or from a newer version")]
    [TestCase(1, "another history")]
    public void A_position_with_another_version_or_term_is_refused(int offset, string reason)
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = Stopped(cluster);
        MachineDisk.Image image = host.Store.Current;
        byte[] metadata = image.Position.Metadata.ToArray();
        metadata[offset] += 5;
        host.Store.Reset(image with { Position = image.Position with { Metadata = metadata } });
        AssertRefused(cluster, host, reason);
    }

    [TestCase(false, "written without client sessions")]
    [TestCase(true, "written with client sessions")]
    public void Sessions_cannot_be_turned_on_or_off(bool before, string reason)
    {
        using var cluster = new DurableCluster(1);
        cluster.Hosts[0].UsesSessions = before;
        DurableHost host = Stopped(cluster.Start());
        host.UsesSessions = !before;
        AssertRefused(cluster, host, reason);
    }

    [Test]
    public void A_state_machine_that_starts_empty_is_refused_on_a_checkpoint()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = Stopped(cluster);
        host.IsDurable = false;
        AssertRefused(cluster, host, "an IDurableStateMachine wrote it");
    }

    [Test]
    public void A_node_becomes_durable_from_its_ordinary_snapshot()
    {
        using var cluster = new DurableCluster(1);
        cluster.Hosts[0].IsDurable = false;
        DurableHost host = Stopped(cluster.Start());
        Assert.That(host.Disk.Recovered.Snapshot!.Size, Is.GreaterThan(1));
        host.Store.Reset(MachineDisk.Image.Empty);
        host.IsDurable = true;
        host.Start();

        cluster.Until(() => CheckpointSnapshot.Is(host.Disk.Recovered.Snapshot), "a checkpoint replaces the snapshot");
        Assert.That(cluster.Leader.Lines, Has.Count.EqualTo(25));
        Assert.That(host.Machine.Steps, Has.One.EqualTo(Step.Restore));
    }

    [Test]
    public void A_backup_holds_the_state_and_starts_a_new_cluster()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = cluster.Leader;
        cluster.Propose(25);
        using var backup = new MemoryStream();
        cluster.Await(host.Node.BackupAsync(backup));
        cluster.Pass(seconds: 1);
        cluster.Await(host.Node.BackupAsync(Stream.Null));
        int captures = host.Machine.Steps.Count(step => step == Step.Capture);
        cluster.Await(host.Node.BackupAsync(Stream.Null));
        Assert.That(host.Machine.Steps, Has.Exactly(captures).EqualTo(Step.Capture), "an unchanged state is not exported again");

        host.Crash();
        host.ReplaceRaftStorage(storageId: 7);
        backup.Position = 0;
        host.Disk.Prepare(storage => ClusterBackup.RestoreAsync(backup, storage, new ClusterConfiguration([host.Id])));
        AssertRefused(cluster, host, "or the storage was replaced");

        host.Crash();
        host.Store.Reset(MachineDisk.Image.Empty);
        host.Start();
        cluster.Propose(1);
        host.Crash();
        host.Start();
        Assert.That(cluster.Leader.Lines, Has.Count.EqualTo(26));
    }

    private static DurableHost Stopped(DurableCluster cluster)
    {
        DurableHost host = cluster.Leader;
        cluster.Propose(25);
        cluster.Pass(seconds: 1);
        host.Crash();
        return host;
    }

    private static void AssertRefused(DurableCluster cluster, DurableHost host, string reason)
    {
        MachineDisk.Image before = host.Store.Current;
        host.Start();
        Task read = host.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask();
        Assert.That(cluster.FailureOf(host).Message, Does.Contain(reason));
        Assert.That(read.IsFaulted, "no read is served");
        Assert.That(host.Machine.Batches, Is.Empty);
        Assert.That(host.Lines, host.IsDurable ? Is.EqualTo(before.Lines) : Is.Empty);
    }
}
