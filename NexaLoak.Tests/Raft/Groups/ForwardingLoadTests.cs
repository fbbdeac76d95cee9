using NexaLoak.Tests.Core;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node.Forwarding;

namespace NexaLoak.Tests.Groups;

/// <summary>Groups share the window for forwarded commands, because they share the transport's queue.</summary>
internal sealed class ForwardingLoadTests
{
    private readonly RaftCore _follower = new TestCluster(3).Elect(1)[2].Core;

    [TestCase(1, new[] { 512, 256, 128, 64, 32, 16, 8, 8, 8 })]
    [TestCase(1_000_000, new[] { 4, 2, 1, 1, 1 })]
    public void Each_group_takes_half_of_what_is_free_and_none_is_shut_out(int commandBytes, int[] expected)
    {
        var load = new ForwardingLoad();

        int[] sent = [.. expected.Select(_ => Fill(new ForwardedProposals(seed: 1, load), commandBytes).Count)];

        Assert.That(sent, Is.EqualTo(expected));
    }

    [Test]
    public void Answers_free_the_window_for_other_groups()
    {
        var load = new ForwardingLoad();
        var first = new ForwardedProposals(seed: 1, load);

        Fill(first, commandBytes: 1)
            .ForEach(sent => first.OnAnswer(sent with { Type = MessageType.ProposalResponse, From = sent.To }, tick: 0));

        Assert.That((load.Commands, load.Bytes), Is.EqualTo((0L, 0L)));
    }

    private List<Message> Fill(ForwardedProposals group, int commandBytes)
    {
        var queue = new ForwardQueue(int.MaxValue, long.MaxValue);
        var call = new ForwardedCall(new byte[commandBytes], null!, 0);
        List<Message> sent = [];
        while (queue.TryAdd(call) && group.TryTakeBatch(queue, _follower, long.MaxValue, tick: 0, out Message message))
        {
            sent.Add(message);
        }

        return sent;
    }
}
