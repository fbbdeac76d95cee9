using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

/// <summary>A removed node that is added again under its ID, in virtual time.</summary>
internal sealed class ReturningMemberTests
{
    [Test]
    public void An_empty_node_does_not_lead_the_configuration_that_it_replays([Values] bool restarts)
    {
        using var cluster = new DurableCluster(1, snapshotEntries: 10_000);
        DurableHost founder = cluster.Hosts[0];
        DurableHost successor = cluster.Add(ClusterConfiguration.Empty);
        successor.Configure(static options => options with { Raft = options.Raft with { MaxAppendBytes = 1, MaxInflightMessages = 1 } });
        cluster.Start().Propose(20);
        Change(ConfigurationChange.Empty.AddVoter(successor.Id).Remove(founder.Id));
        cluster.Until(() => successor.Node.Status.Role == Role.Leader, "the successor leads");
        cluster.Propose(3);
        founder.Wipe();
        founder.Configure(static options => options with { Configuration = ClusterConfiguration.Empty });
        founder.Start();

        // The log begins with the configuration in which the founder was the only voter.
        _ = successor.Node.ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(founder.Id)).AsTask();
        cluster.Until(() => founder.Disk.Recovered.LastIndex >= 3, "the founder has stored the first entries");
        cluster.Network.Cut(successor.Id, founder.Id, 20 * NodeWorld.Second);
        if (restarts)
        {
            founder.Crash();
            founder.Start();
        }

        bool hasLed = cluster.World.Run(15 * NodeWorld.Second, () => founder.Node.Status.Role == Role.Leader);
        Assert.That((hasLed, founder.Node.Status.Configuration.ToString()), Is.EqualTo((false, "(1)")));

        cluster.UntilCaughtUp(founder);
        Change(ConfigurationChange.Empty.AddVoter(founder.Id));
        cluster.Await(successor.Node.TransferLeadershipAsync(founder.Id).AsTask());
        Assert.That(cluster.Leader, Is.SameAs(founder));

        void Change(ConfigurationChange change) => cluster.Await(cluster.Leader.Node.ChangeMembershipAsync(change).AsTask());
    }
}
