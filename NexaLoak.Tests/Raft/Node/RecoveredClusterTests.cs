using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Sessions;
using Raft.Jepsen.Simulation.Nodes;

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

    [Test]
    public void A_node_from_before_the_recovery_suspends_nobody([Values] bool meetsSurvivorFirst)
    {
        using DurableCluster cluster = Stopped(wasReadmittedBefore: false);
        (DurableHost survivor, DurableHost wiped, DurableHost old) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);

        old.Start();
        (meetsSurvivorFirst ? survivor : wiped).Start();
        cluster.Pass(seconds: 10);
        cluster.Start().Propose(1);

        cluster.UntilCaughtUp(wiped);
        Assert.That((wiped.Node.Status.IsRejoining, wiped.Lines.Count), Is.EqualTo((false, 4)));
    }

    [Test]
    public void A_node_that_has_heard_of_the_recovery_elects_no_older_log()
    {
        using DurableCluster cluster = Stopped(wasReadmittedBefore: false);
        (DurableHost survivor, DurableHost wiped, DurableHost old) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        cluster.Network.Cut(wiped.Id, survivor.Id, 5 * NodeWorld.Second);
        survivor.Start();
        wiped.Start();
        cluster.Pass(seconds: 4);
        survivor.Crash();

        old.Start();
        cluster.Pass(seconds: 10);

        Assert.That(new[] { wiped, old }.Select(host => host.Node.Status.Leader), Is.All.EqualTo(NodeId.None));
        cluster.Start().Propose(1);
    }

    [Test]
    public void Members_that_recorded_their_loss_before_the_recovery_need_not_be_emptied_again()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(3);
        cluster.Pass(seconds: 2);
        (DurableHost survivor, List<DurableHost> emptied) = (cluster.Hosts[0], cluster.Hosts[1..]);
        emptied.ForEach(host => host.Wipe());
        cluster.Start().Pass(seconds: 10);
        Assert.That(emptied.Select(host => host.Node.Status.IsRejoining), Is.All.True);
        cluster.Hosts.ForEach(host => host.Crash());

        Recover(cluster, survivor);
        cluster.Start().Propose(1);

        cluster.Until(() => cluster.Hosts.All(host => host.Node.Status.IsReady && host.Lines.Count == 4), "all have every command");
    }

    [Test]
    public void A_client_whose_session_was_lost_does_not_get_the_reply_of_the_next_session_with_its_ID()
    {
        using var cluster = new DurableCluster(3, snapshotEntries: 1000);
        cluster.Hosts.ForEach(host => host.UsesSessions = true);
        var clock = new NodeProcessClock(cluster.World, static () => 0);
        cluster.Start().Pass(seconds: 5);
        DurableHost survivor = cluster.Follower;
        survivor.Crash();
        SessionClient[] lost = [.. Enumerable.Range(0, 10).Select(_ => Open())];
        cluster.Hosts.Except([survivor]).ToList().ForEach(host => host.Wipe());
        Recover(cluster, survivor);
        cluster.Start();

        using SessionClient next = Open();
        Send(next);

        Assert.That(() => Send(lost.Single(client => client.Id == next.Id)), Throws.TypeOf<SessionExpiredException>());
        Send(next);
        Assert.That(cluster.Leader.Lines, Has.Count.EqualTo(2));

        ReadOnlyMemory<byte> Propose(byte[] command) => cluster.Await(cluster.Leader.Node.ProposeAsync(command).AsTask()).Reply;

        SessionClient Open() => new(Propose(SessionClient.EncodeOpen(clock)), clock);

        void Send(SessionClient client)
        {
            SessionRequest request = cluster.Await(client.BeginAsync(cluster.NextCommand()).AsTask());
            Assert.That(client.TryComplete(request, Propose(client.Encode(request)), out _), Is.True);
        }
    }

    private static void Recover(DurableCluster cluster, DurableHost survivor)
    {
        ClusterConfiguration members = new([.. cluster.Hosts.Select(host => host.Id)]);
        survivor.Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, survivor.Id, members, allowOthers: true));
    }

    /// <summary>As <see cref="Stopped"/>, and then nodes 1 and 2 serve.</summary>
    private static DurableCluster Recovered(bool wasReadmittedBefore)
    {
        DurableCluster cluster = Stopped(wasReadmittedBefore);
        cluster.Hosts[..2].ForEach(host => host.Start());
        cluster.Propose(10);
        return cluster;
    }

    /// <summary>Node 1 is recovered and node 2 is emptied. Node 3 has committed entries that node 1 never got.</summary>
    private static DurableCluster Stopped(bool wasReadmittedBefore)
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
        return cluster;
    }
}
