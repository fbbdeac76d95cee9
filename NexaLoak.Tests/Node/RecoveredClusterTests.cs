using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Tests.Node;

/// <summary>A cluster after a recovery that kept its other members.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RecoveredClusterTests
{
    [Test]
    public void An_old_node_that_returns_does_not_stop_it([Values] bool wasReadmittedBefore)
    {
        using DurableCluster cluster = Recovered(wasReadmittedBefore);
        (DurableHost wiped, DurableHost old) = (cluster.Hosts[1], cluster.Hosts[2]);

        old.Start();
        cluster.Pass(seconds: 10);
        Assert.That(old.Node.Status.IdentityConflict, Does.Contain("different history"));
        Assert.That(wiped.Node.Status.IsRejoining, Is.False);
        cluster.Propose(1);

        old.Wipe();
        old.Start();
        cluster.Until(() => cluster.Hosts.All(host => host.Node.Status.IsReady), "all are ready");
        cluster.UntilCaughtUp(old);
    }

    [Test]
    public void A_later_loss_is_still_detected()
    {
        using DurableCluster cluster = Recovered(wasReadmittedBefore: false);
        DurableHost wiped = cluster.Hosts[1];
        cluster.Pass(seconds: 2);
        cluster.Hosts[0].Crash();
        wiped.Wipe();
        wiped.Start();
        cluster.Hosts[0].Start();

        cluster.Pass(seconds: 10);

        Assert.That((wiped.Node.Status.IsRejoining, wiped.Node.Status.Leader), Is.EqualTo((true, NodeId.None)));
    }

    [Test]
    public void Emptied_members_that_hold_part_of_the_survivors_log_elect_nobody()
    {
        using DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1000).Start();
        (DurableHost survivor, List<DurableHost> emptied) = (cluster.Hosts[0], cluster.Hosts[1..]);
        for (int i = 0; i < 8; i++)
        {
            cluster.Await(cluster.Leader.Node.ProposeAsync(new byte[600_000]).AsTask());
        }

        cluster.Pass(seconds: 1);
        survivor.Crash();
        emptied.ForEach(host => host.Wipe());
        Recover(cluster, survivor);
        cluster.Start().Until(() => emptied.Any(host => host.Node.Status.LastIndex > 1), "a part of the log arrives");
        survivor.Crash();
        cluster.Pass(seconds: 10);

        Assert.That(emptied.Select(host => host.Node.Status.Leader), Is.All.EqualTo(NodeId.None));
        cluster.Start().Propose(1);
        cluster.Until(() => cluster.Hosts.All(host => host.Lines.Count == 9), "all have every command");
    }

    private static void Recover(DurableCluster cluster, DurableHost survivor)
    {
        ClusterConfiguration members = new([.. cluster.Hosts.Select(host => host.Id)]);
        survivor.Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, survivor.Id, members, allowOthers: true));
    }

    /// <summary>Node 1 is recovered and node 2 is emptied. Node 3 is down, and has committed entries that node 1 never got.</summary>
    private static DurableCluster Recovered(bool wasReadmittedBefore)
    {
        DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1000).Start();
        (DurableHost survivor, DurableHost wiped) = (cluster.Hosts[0], cluster.Hosts[1]);
        cluster.Propose(3);
        cluster.Pass(seconds: 2);
        if (wasReadmittedBefore)
        {
            cluster.Propose(20);
            wiped.Wipe();
            wiped.Start();
            cluster.Pass(seconds: 10);
        }

        survivor.Crash();
        cluster.Propose(5);
        cluster.Pass(seconds: 2);
        cluster.Hosts[2].Crash();
        wiped.Wipe();
        Recover(cluster, survivor);
        survivor.Start();
        wiped.Start();
        cluster.Propose(10);
        return cluster;
    }
}
