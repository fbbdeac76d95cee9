using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed class TransferRefusalTests
{
    [Test]
    public void The_refusal_names_the_cause_that_applies()
    {
        using DurableCluster cluster = new DurableCluster(3, lastIsWitness: true).Start();
        RaftNode leader = cluster.Leader.Node;
        DurableHost learner = cluster.Add(ClusterConfiguration.Empty);
        cluster.Await(leader.ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(learner.Id)).AsTask());

        RequireRefusal(leader.Id, "it is the leader already");
        RequireRefusal(new NodeId(3), "it is a witness");
        RequireRefusal(learner.Id, "it is a learner");
        RequireRefusal(new NodeId(9), "it is not a member");

        void RequireRefusal(NodeId target, string cause) =>
            Assert.That(
                () => cluster.Await(leader.TransferLeadershipAsync(target).AsTask()),
                Throws.TypeOf<LeadershipTransferException>().With.Message.EqualTo($"Node {target} can't take over: {cause}.")
            );
    }
}
