using System.Text;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node;

/// <summary>Commands that reach any node, and are carried out by the leader.</summary>
[TestFixture]
internal sealed class ForwardingTests
{
    [Test]
    public async Task Every_member_has_commands_carried_out_and_finds_them_in_its_own_state()
    {
        await using var cluster = new NodeCluster(3, configure: NodeCluster.Steady);
        cluster.Join(new NodeId(4));
        await (await cluster.LeaderAsync()).ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(new NodeId(4)));
        foreach (RaftNode node in cluster.Nodes.ToArray())
        {
            ProposalResult result = await Forward(node, $"by {node.Id}");
            string[] commands = cluster.Machines[node.Id].Commands;
            Assert.That(commands, Has.Member($"by {node.Id}"));
            Assert.That(Encoding.UTF8.GetString(result.Reply.Span), Is.EqualTo($"{Array.IndexOf(commands, $"by {node.Id}") + 1}"));
            Assert.That(node.Status.AppliedIndex, Is.GreaterThanOrEqualTo(result.Index));
        }
    }

    [Test]
    public async Task A_command_waits_for_the_first_leader()
    {
        await using var cluster = new NodeCluster(3, configure: NodeCluster.Steady);
        ProposalResult[] results = await Task.WhenAll(cluster.Nodes.Select(node => Forward(node, $"{node.Id}")));
        Assert.That(results.Select(result => result.Index), Is.Unique);
    }

    [Test]
    public async Task Without_a_leader_a_command_is_refused_in_the_end_and_not_carried_out()
    {
        await using var cluster = new NodeCluster(3);
        await cluster.ProposeAsync("first");
        NodeId last = cluster.Ids[0];
        await cluster.StopAsync(cluster.Ids[1]);
        await cluster.StopAsync(cluster.Ids[2]);
        await Eventually.Holds(() => cluster[last].Status.Role != Role.Leader && cluster[last].Status.Leader.IsNone, "nobody leads");
        await Assert.ThatAsync(() => Forward(cluster[last], "lost"), Throws.TypeOf<NotLeaderException>());
        cluster.Start(cluster.Ids[1]);
        await cluster.ProposeAsync("second");
        await Eventually.Holds(() => cluster.Machines[last].Commands.Contains("second"), "the node hears of what comes next");
        Assert.That(cluster.Machines[last].Commands, Has.No.Member("lost"));
    }

    /// <summary>Whatever is told about a command while leaders die is true.</summary>
    [Test]
    public async Task What_is_answered_while_leaders_die_is_there_and_what_is_refused_is_not()
    {
        await using var cluster = new NodeCluster(3);
        List<string> done = [], refused = [];
        int unknown = 0;
        for (int round = 0; round < 4; round++)
        {
            RaftNode leader = await cluster.LeaderAsync();
            RaftNode[] others = [.. cluster.Nodes.Where(node => node != leader)];
            Task<Exception?>[] calls = [.. Enumerable.Range(0, 40).Select(i => Outcome(others[i % others.Length], $"{round}-{i}"))];
            await cluster.StopAsync(leader.Id);
            for (int i = 0; i < calls.Length; i++)
            {
                Exception? error = await calls[i].WaitAsync(Eventually.Limit);
                (error switch { null => done, NotLeaderException or ProposalDroppedException => refused, _ => null })?.Add($"{round}-{i}");
                unknown += error is OutcomeUnknownException ? 1 : 0;
                Assert.That(error, Is.Null.Or.TypeOf<NotLeaderException>().Or.TypeOf<ProposalDroppedException>().Or.TypeOf<OutcomeUnknownException>());
            }

            cluster.Start(leader.Id);
        }

        await cluster.ProposeAsync("last");
        await cluster.AllHaveApplied("last");
        string[] all = cluster.Machines[cluster.Ids[0]].Commands;
        TestContext.Out.WriteLine($"{done.Count} done, {refused.Count} refused, {unknown} unknown");
        Assert.That(done, Is.SubsetOf(all));
        Assert.That(refused.Intersect(all), Is.Empty);
        Assert.That(all.Where(command => command != "last"), Is.Unique);
    }

    [Test]
    public async Task A_reply_that_is_too_large_to_travel_says_that_the_command_was_carried_out()
    {
        await using var cluster = new NodeCluster(3, wrap: _ => new Talkative(), configure: NodeCluster.Steady);
        foreach (NodeId id in cluster.Ids)
        {
            cluster.Storages[id].MostPayloadBytes = 1 << 20;
        }

        RaftNode leader = await cluster.LeaderAsync();
        RaftNode other = cluster.Nodes.First(node => node != leader);
        Assert.That((await leader.ForwardAsync(NodeCluster.Command("x"))).Reply.Length, Is.EqualTo(Talkative.ReplyBytes));
        await Assert.ThatAsync(() => Forward(other, "x"), Throws.TypeOf<OutcomeUnknownException>().With.Message.Contains("was applied at index"));
    }

    [Test]
    public async Task Nothing_is_asked_of_a_node_that_is_not_started()
    {
        var id = new NodeId(1);
        var options = new RaftNodeOptions { Id = id, Configuration = new ClusterConfiguration([id]) };
        await using var node = new RaftNode(options, new MemoryStorage(), new Raft.Core.Transport.InMemoryNetwork().CreateTransport(id), new JournalMachine());
        Assert.That(() => node.ProposeAsync(default), Throws.InvalidOperationException.With.Message.Contains("not started"));
        Assert.That(() => node.ReadBarrierAsync(ReadConsistency.Linearizable), Throws.InvalidOperationException);
        await Assert.ThatAsync(() => node.ForwardAsync(default).AsTask(), Throws.InvalidOperationException);
        await Assert.ThatAsync(() => node.TransferLeadershipAsync().AsTask(), Throws.InvalidOperationException);
        await Assert.ThatAsync(() => node.ChangeMembershipAsync(ConfigurationChange.Empty).AsTask(), Throws.InvalidOperationException);
        await Assert.ThatAsync(() => node.TakeSnapshotAsync(), Throws.InvalidOperationException);
    }

    private static Task<ProposalResult> Forward(RaftNode node, string command) => node.ForwardAsync(NodeCluster.Command(command)).AsTask().WaitAsync(Eventually.Limit);

    private static async Task<Exception?> Outcome(RaftNode node, string command)
    {
        try
        {
            await Forward(node, command);
            return null;
        }
        catch (Exception error) when (error is not TimeoutException)
        {
            return error;
        }
    }

    private sealed class Talkative : IStateMachine
    {
        public const int ReplyBytes = 2 << 20;

        public ReadOnlyMemory<byte> Apply(in Raft.Core.Log.Entry entry) => new byte[ReplyBytes];
    }
}
