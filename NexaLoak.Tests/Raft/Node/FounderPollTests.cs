using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node;

/// <summary>Nodes that start with the same settings for the first time and after a lost disk.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FounderPollTests
{
    private static readonly NodeId One = new(1);
    private static readonly NodeId Two = new(2);
    private static readonly NodeId Three = new(3);
    private static readonly ClusterConfiguration Founders = new([One, Two, Three]);

    [Test]
    public async Task The_first_start_waits_for_the_last_founder()
    {
        await using NodeCluster cluster = Create();
        StartEmpty(cluster, One, Two);
        await AllAwaitAsync(cluster, Three);
        Assert.That(RaftHealth.Evaluate(cluster[One].Status).Reason, Does.Contain("waits for these founders to answer: 3."));

        StartEmpty(cluster, Three);
        await WriteEverywhereAsync(cluster, "first");
        Assert.That(cluster.Nodes.SelectMany(node => node.Status.AwaitedFounders), Is.Empty);
    }

    [Test]
    public async Task A_sole_founder_needs_no_other()
    {
        await using var cluster = new NodeCluster(1, configure: options => options with { WaitForAllFounders = true });
        await WriteEverywhereAsync(cluster, "alone");
    }

    [TestCase(null, 1)]
    [TestCase(true, 0)]
    [TestCase(false, 0)]
    public async Task A_founder_warns_unless_its_first_start_was_chosen(bool? waits, int warnings)
    {
        using var log = new LogSink();
        var options = new RaftNodeOptions { Id = One, Configuration = Founders };
        await using var node = new RaftNode(
            waits is null ? options : options with { WaitForAllFounders = waits.Value },
            new MemoryStorage(),
            new Raft.Core.Transport.InMemoryNetwork().CreateTransport(One),
            new JournalMachine(),
            logger: log.CreateLogger<RaftNode>()
        );
        node.Start();
        Assert.That(log.Warnings.Count(static line => line.Contains("Set Raft:WaitForAllFounders=true")), Is.EqualTo(warnings));
    }

    [Test]
    public async Task A_wiped_founder_votes_again_in_the_same_cluster([Values(1UL, 3UL)] ulong wiped)
    {
        await using NodeCluster cluster = await RunningAsync();
        ulong identity = cluster[Two].Status.ClusterIdentity;
        await cluster.StopAsync(new NodeId(wiped));
        StartEmpty(cluster, new NodeId(wiped));
        await cluster.AllHaveApplied("kept");
        await AllHealthyAsync(cluster);

        await cluster.StopAsync(Two);
        await cluster.ProposeAsync("with its vote");
        Assert.That(cluster[new NodeId(wiped)].Status.ClusterIdentity, Is.EqualTo(identity));
    }

    [Test]
    public async Task Two_wiped_founders_start_no_cluster_and_the_survivor_can_be_recovered()
    {
        await using NodeCluster cluster = await RunningAsync();
        await StopAllAsync(cluster);
        StartEmpty(cluster, One, Two);
        await AllAwaitAsync(cluster, Three);

        cluster.Start(Three, configuration: Founders);
        await AllNameTheRemedyAsync(cluster);
        Assert.That(new[] { cluster[One].Status.LastIndex, cluster[Two].Status.LastIndex }, Is.All.Zero);

        await StopAllAsync(cluster);
        ClusterConfiguration members = QuorumRecovery.Plan(cluster.Storages[Three], Three, new ClusterConfiguration([Three])).Before;
        await QuorumRecovery.RecoverAsync(cluster.Storages[Three], Three, members, allowOthers: true);
        StartEmpty(cluster, One, Two);
        cluster.Start(Three, configuration: Founders);
        await cluster.AllHaveApplied("kept");
        await WriteEverywhereAsync(cluster, "recovered");
    }

    [Test]
    public async Task Wiping_the_survivor_too_starts_no_empty_cluster()
    {
        await using NodeCluster cluster = await RunningAsync();
        await StopAllAsync(cluster);
        StartEmpty(cluster, One, Two);
        cluster.Start(Three, configuration: Founders);
        await AllNameTheRemedyAsync(cluster);

        await cluster.StopAsync(Three);
        StartEmpty(cluster, Three);
        await AllNameTheRemedyAsync(cluster);
        Assert.That(cluster.Nodes.Select(node => node.Status.LastIndex), Is.All.Zero);
    }

    [Test]
    public async Task A_wiped_founder_learns_of_its_loss_after_a_late_message_to_its_former_storage()
    {
        await using NodeCluster cluster = await RunningAsync();
        await StopAllAsync(cluster);
        var sent = new ConcurrentQueue<Message>();
        cluster.Tamper = message =>
        {
            sent.Enqueue(message);
            return message;
        };
        StartEmpty(cluster, One, Two);
        cluster.Start(Three, configuration: Founders);
        await Eventually.Holds(() => sent.Any(IsLate), "node 1 assumes that node 3 has its roster");
        await AllNameTheRemedyAsync(cluster);
        await cluster.StopAsync(Three);
        Message late = sent.Last(IsLate);

        cluster.Tamper = message => message.From == Three ? late : null;
        StartEmpty(cluster, Three);
        await Eventually.Holds(() => cluster[Three].Status.ClusterIdentity != 0, "the late message arrives before any answer");
        cluster.Tamper = message => message;

        await AllNameTheRemedyAsync(cluster);

        static bool IsLate(Message message) =>
            message.From == One
            && message.To == Three
            && IdentityRecord.Decode(message.Identity.Span) is { Roster: null, Cluster.IsNone: false };
    }

    [Test]
    public async Task A_founder_that_never_had_a_leader_still_recognizes_a_wiped_one()
    {
        await using NodeCluster cluster = Create();
        cluster.Tamper = message => message is { Type: MessageType.HeartbeatResponse, Term: 0 } ? message : null;
        StartEmpty(cluster, One, Two, Three);
        await Eventually.Holds(() => cluster.Storages.Values.All(storage => storage.Recovered.LastIndex == 1), "all have bootstrapped");
        await cluster.StopAsync(One);
        cluster.Tamper = message => message;
        await cluster.ProposeAsync("acknowledged");
        await StopAllAsync(cluster);

        StartEmpty(cluster, Two);
        cluster.Start(One, configuration: Founders);
        await Eventually.Holds(() => cluster[Two].Status.IsRejoining, "the wiped node learns of its loss");

        cluster.Start(Three, configuration: Founders);
        await cluster.AllHaveApplied("acknowledged");
    }

    [Test]
    public async Task A_founder_asks_all_again_when_another_is_wiped_during_its_poll()
    {
        await using NodeCluster cluster = Create();

        // Node 2 answers before it bootstraps. A later answer would bring its roster, from which node 3 would learn of its loss.
        cluster.Tamper = message => message.LogIndex <= FounderPoll.Question || (message.From, message.To) == (Two, One) ? message : null;
        StartEmpty(cluster, One, Two, Three);
        await Eventually.Holds(() => cluster[One].Status.AwaitedFounders.SequenceEqual([Three]), "node 2 has answered node 1");
        cluster.Tamper = message =>
            message is { Type: MessageType.HeartbeatResponse, Term: 0 } && !(message.To == One && message.LogIndex > 1) ? message : null;
        await Eventually.Holds(
            () =>
                cluster[One].Status.AwaitedFounders.SequenceEqual([Three])
                && cluster.Storages[Two].Recovered.LastIndex == 1
                && cluster.Storages[Three].Recovered.LastIndex == 1,
            "node 1 lacks one answer, and the others have bootstrapped"
        );
        cluster.Tamper = message => message.To == One ? null : message;
        await Eventually.Holds(() => cluster[Two].Status.CommitIndex > 1, "nodes 2 and 3 have committed an entry");
        await cluster.StopAsync(Two);
        await cluster.StopAsync(Three);

        cluster.Tamper = message => message;
        StartEmpty(cluster, Three);

        await AllAwaitAsync(cluster, Two);
    }

    [Test]
    public async Task An_answer_to_a_former_storage_does_not_count()
    {
        await using NodeCluster cluster = Create();
        int answers = 0;
        cluster.Tamper = message =>
        {
            bool isAnswer = message is { Type: MessageType.HeartbeatResponse, Term: 0, LogIndex: > 1 };
            Interlocked.Add(ref answers, isAnswer ? 1 : 0);
            return isAnswer ? message with { LogTerm = message.LogTerm + 1 } : message;
        };
        StartEmpty(cluster, One, Two, Three);

        await Eventually.Holds(() => Volatile.Read(ref answers) > 60, "the nodes keep asking");
        Assert.That(cluster.Nodes.Select(node => node.Status.AwaitedFounders.Count), Is.All.EqualTo(2));
    }

    [Test]
    public async Task A_storage_without_an_id_is_refused()
    {
        await using NodeCluster cluster = Create();
        cluster.Storages[One] = new HangingStorage(new MemoryStorage { StorageId = 0 });
        Assert.That(
            () => cluster.Start(One, configuration: Founders),
            Throws.TypeOf<ValidationException>().With.Message.Contains("needs a storage with a StorageId")
        );
    }

    private static NodeCluster Create() => new(0, configure: options => options with { WaitForAllFounders = true });

    private static async Task<NodeCluster> RunningAsync()
    {
        NodeCluster cluster = Create();
        StartEmpty(cluster, One, Two, Three);
        await WriteEverywhereAsync(cluster, "kept");
        return cluster;
    }

    private static void StartEmpty(NodeCluster cluster, params NodeId[] ids)
    {
        foreach (NodeId id in ids)
        {
            cluster.Storages[id] = new HangingStorage(new MemoryStorage());
            cluster.Start(id, configuration: Founders);
        }
    }

    private static async Task WriteEverywhereAsync(NodeCluster cluster, string command)
    {
        await cluster.ProposeAsync(command);
        await cluster.AllHaveApplied(command);
        await AllHealthyAsync(cluster);
    }

    private static Task AllHealthyAsync(NodeCluster cluster) =>
        Eventually.Holds(
            () =>
                cluster.Nodes.All(node =>
                    node.Status is { IsReady: true, ClusterIdentity: not 0 } status
                    && RaftHealth.Evaluate(status).State == RaftHealthState.Healthy
                ),
            "every node is healthy and has the cluster's ID"
        );

    private static async Task AllAwaitAsync(NodeCluster cluster, NodeId founder)
    {
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Status.AwaitedFounders.SequenceEqual([founder])),
            $"all wait for node {founder} only"
        );
        Assert.That(cluster.Nodes.Select(node => node.Status.LastIndex), Is.All.Zero);
    }

    private static Task AllNameTheRemedyAsync(NodeCluster cluster) =>
        Eventually.Holds(
            () => cluster.Nodes.All(node => RaftHealth.Evaluate(node.Status).Reason.Contains("QuorumRecovery", StringComparison.Ordinal)),
            "every node names the remedy"
        );

    private static async Task StopAllAsync(NodeCluster cluster)
    {
        foreach (RaftNode node in cluster.Nodes.ToArray())
        {
            await cluster.StopAsync(node.Id);
        }
    }
}
