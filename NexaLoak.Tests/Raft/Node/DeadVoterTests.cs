using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed class DeadVoterTests
{
    [Test]
    public void The_leader_names_a_dead_voter_and_stays_ready([Values] bool wasLeader)
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost dead = wasLeader ? cluster.Leader : cluster.Follower;
        dead.Crash();
        cluster.Pass(seconds: 3);
        Assert.That(LeaderHealth(cluster).State, Is.EqualTo(RaftHealthState.Healthy), "a short restart is not reported");

        cluster.Pass(seconds: 5);
        Assert.That((LeaderHealth(cluster).State, cluster.Leader.Node.Status.IsReady), Is.EqualTo((RaftHealthState.Degraded, true)));
        Assert.That(LeaderHealth(cluster).Reason, Does.Contain($": node {dead.Id}."));

        dead.Start();
        cluster.Until(() => LeaderHealth(cluster).State == RaftHealthState.Healthy, "the leader is healthy");
    }

    [Test]
    public void A_voter_that_only_asks_for_votes_is_not_responding()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost deaf = cluster.Follower;
        cluster.Network.Cut(cluster.Leader.Id, deaf.Id, 20 * NodeWorld.Second);

        cluster.Pass(seconds: 15);
        Assert.That(LeaderHealth(cluster).State, Is.EqualTo(RaftHealthState.Degraded));
        Assert.That(LeaderHealth(cluster).Reason, Does.Contain($": node {deaf.Id}."));
        PeerStatus peer = cluster.Leader.Node.Status.Peers.Single(peer => peer.Id == deaf.Id);
        Assert.That(peer.SinceContact, Is.LessThan(TimeSpan.FromSeconds(5)), "any message is still a contact");

        cluster.Until(() => LeaderHealth(cluster).State == RaftHealthState.Healthy, "the leader is healthy");
    }

    [Test]
    public void A_dead_learner_is_not_reported()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost learner = cluster.Add(ClusterConfiguration.Empty);
        cluster.Await(cluster.Leader.Node.ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(learner.Id)).AsTask());
        cluster.Pass(seconds: 8);
        Assert.That(LeaderHealth(cluster).State, Is.EqualTo(RaftHealthState.Healthy));
    }

    private static RaftHealth LeaderHealth(DurableCluster cluster) => RaftHealth.Evaluate(cluster.Leader.Node.Status);
}
