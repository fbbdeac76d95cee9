using System.ComponentModel.DataAnnotations;
using System.Net;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.Storage;
using Raft.Core.Transport;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Codec;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Node;

/// <summary>What one layer can't carry is refused by name, and is nobody's end.</summary>
[TestFixture]
[Platform("Linux")]
internal sealed class LimitTests
{
    private const int SmallPage = 64 << 10;
    private const int LargePage = 2 << 20;

    [Test]
    public async Task A_command_that_the_storage_can_not_keep_is_too_large_and_the_node_leads_on()
    {
        await using var cluster = new LimitedCluster([LargePage], new RaftOptions { MaxEntryBytes = 3 << 20 });
        RaftNode leader = await cluster.LeaderAsync();

        var refusal = await Assert.ThrowsAsync<ProposalDroppedException>(() => leader.ProposeAsync(new byte[2_500_000]).AsTask());

        Assert.That(refusal!.Reason, Is.EqualTo(ProposalStatus.TooLarge));
        Assert.That(
            refusal.Message,
            Does.Contain("too large: it has 2500000 bytes, and this node accepts at most 2097044").And.Contain("PageBytes"));
        Assert.That(leader.TryForward(new byte[2_500_000]), Is.False);
        await leader.ProposeAsync(new byte[2_097_044]).AsTask().WaitAsync(Eventually.Limit);
    }

    [Test]
    public async Task A_command_that_is_larger_than_the_mailbox_is_too_large_and_not_too_much()
    {
        await using var cluster = new NodeCluster(1, configure: options => options with { MailboxBytes = 1 << 20 });
        RaftNode leader = await cluster.LeaderAsync();

        var refusal = await Assert.ThrowsAsync<ProposalDroppedException>(() => leader.ProposeAsync(new byte[2 << 20]).AsTask());

        Assert.That(refusal!.Reason, Is.EqualTo(ProposalStatus.TooLarge));
        Assert.That(refusal.Message, Does.Contain("this node accepts at most 1048576, limited by RaftOptions.MaxEntryBytes."));
    }

    [Test]
    public async Task A_follower_whose_storage_keeps_less_lives_on_and_goes_on_with_a_snapshot()
    {
        var raft = new RaftOptions { TrailingEntries = 0, MaxTrailingEntries = 0 };
        await using var cluster = new LimitedCluster([LargePage, LargePage, SmallPage], raft);
        RaftNode leader = await cluster.LeaderAsync();

        await leader.ProposeAsync(new byte[100_000]).AsTask().WaitAsync(Eventually.Limit);
        for (int i = 0; i < 8; i++)
        {
            await leader.ProposeAsync(NodeCluster.Command($"after {i}")).AsTask().WaitAsync(Eventually.Limit);
        }

        await Eventually.Holds(() => cluster.Machines[2].Commands.Contains("after 7"), "the small one has it all");
        Assert.That(cluster.Nodes.Select(node => node.Status.Failure), Is.All.Null);
        Assert.That(cluster.Machines[2].Restores, Is.Positive);
    }

    [Test]
    public async Task Followers_whose_storages_keep_less_go_on_without_the_leader_that_sent_too_much()
    {
        await using var cluster = new LimitedCluster([LargePage, SmallPage, SmallPage]);
        RaftNode leader = await cluster.LeaderAsync();
        await leader.ProposeAsync(NodeCluster.Command("before")).AsTask().WaitAsync(Eventually.Limit);

        Task<ProposalResult> large = leader.ProposeAsync(new byte[100_000]).AsTask();
        await Eventually.Holds(() => leader.Status.LastIndex > leader.Status.CommitIndex, "the entry is in the leader's log");
        await leader.DisposeAsync();

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => large.WaitAsync(Eventually.Limit));
        RaftNode? next = null;
        await Eventually.Holds(() => (next = cluster.Nodes.Skip(1).FirstOrDefault(node => node.Status.Role == Role.Leader)) is not null, "one of the others leads");
        await next!.ProposeAsync(NodeCluster.Command("after")).AsTask().WaitAsync(Eventually.Limit);
        Assert.That(cluster.Nodes.Select(node => node.Status.Failure), Is.All.Null);
    }

    [Test]
    public async Task A_command_that_the_transport_can_not_send_is_too_large()
    {
        var options = new GrpcTransportOptions { MaxFrameBytes = GrpcTransportOptions.MinFrameBytes, AllowPlaintextOnLoopback = true };
        var self = new NodeIdentity("small", new NodeId(1));
        IPEndPoint address = LoopbackPort.Reserve();
        await using var transport = new GrpcRaftTransport(self, new Dictionary<NodeId, Uri> { [self.NodeId] = new($"http://{address}") }, null, options);
        await using var storage = new MemoryStorage();
        var configuration = new ClusterConfiguration([self.NodeId]);
        await using var node = new RaftNode(new RaftNodeOptions { Id = self.NodeId, Configuration = configuration }, storage, transport, new JournalMachine());
        node.Start();
        await Eventually.Holds(() => node.Status.Role == Role.Leader, "the node leads");

        var refusal = await Assert.ThrowsAsync<ProposalDroppedException>(() => node.ProposeAsync(new byte[60_000]).AsTask());

        Assert.That((refusal!.Reason, refusal.Message.Contains("MaxFrameBytes", StringComparison.Ordinal)), Is.EqualTo((ProposalStatus.TooLarge, true)));
        await node.ProposeAsync(new byte[57_000]).AsTask().WaitAsync(Eventually.Limit);
    }

    [Test]
    public async Task A_session_says_it_too_and_does_not_try_again()
    {
        await using var cluster = new NodeCluster(1, machine => SessionStateMachine.Over(machine));
        RaftNode leader = await cluster.LeaderAsync();
        await using RaftSession session = await RaftSession.OpenAsync(leader);

        var refusal = await Assert.ThrowsAsync<ProposalDroppedException>(() => session.ProposeAsync(new byte[1 << 20]).AsTask().WaitAsync(Eventually.Limit));

        Assert.That(refusal!.Reason, Is.EqualTo(ProposalStatus.TooLarge));
        await session.ProposeAsync(new byte[(1 << 20) - SessionCodec.MaxOverhead]).AsTask().WaitAsync(Eventually.Limit);
    }

    [Test]
    public async Task A_configuration_that_is_larger_than_an_entry_is_refused()
    {
        await using var cluster = new LimitedCluster([4 << 10]);
        RaftNode leader = await cluster.LeaderAsync();
        ConfigurationChange change = ConfigurationChange.Empty;
        for (ulong id = 2; id < 40; id++)
        {
            change = change.AddLearner(new NodeId(id), $"https://{new string('a', 60)}.{new string('b', 60)}.example:7000");
        }

        Exception? refusal = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                refusal = await Assert.ThrowsAsync<MembershipChangeException>(() => leader.ChangeMembershipAsync(change).AsTask().WaitAsync(Eventually.Limit));
                return refusal!.Message.StartsWith("The configuration is too large: its 39 members", StringComparison.Ordinal);
            },
            "the change is refused for its size");

        await leader.ProposeAsync(NodeCluster.Command("after")).AsTask().WaitAsync(Eventually.Limit);
    }

    [Test]
    public void Founders_whose_configuration_is_larger_than_an_entry_do_not_start()
    {
        var id = new NodeId(1);
        string address = $"https://{new string('a', RaftNode.MaxConfigurationBytes)}:1";
        var options = new RaftNodeOptions { Id = id, Configuration = new ClusterConfiguration([id], addresses: [KeyValuePair.Create(id, address)]) };

        Assert.That(
            () => new RaftNode(options, new MemoryStorage(), new InMemoryNetwork().CreateTransport(id), new JournalMachine()),
            Throws.TypeOf<ValidationException>().With.Message.Contains("The configuration is too large"));
        Assert.That(RaftNode.MaxConfigurationBytes, Is.EqualTo(ChunkDecoder.MaxConfigurationBytes), "what nodes take of one another");
    }

    [Test]
    public void A_frame_has_room_for_what_the_transport_says_that_it_carries()
    {
        for (int frame = GrpcTransportOptions.MinFrameBytes; frame < GrpcTransportOptions.MinFrameBytes + 20; frame++)
        {
            long entries = new GrpcTransportOptions { MaxFrameBytes = frame }.MaxEntriesBytes;
            Assert.That(GrpcTransportOptions.FrameFor(entries), Is.LessThanOrEqualTo(frame));
            Assert.That(GrpcTransportOptions.FrameFor(entries + 1), Is.GreaterThan(frame));
        }
    }
}
