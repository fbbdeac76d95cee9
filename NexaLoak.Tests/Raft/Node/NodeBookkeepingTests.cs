using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Forwarding;

namespace NexaLoak.Tests.Node;

/// <summary>The node's bounded bookkeeping.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class NodeBookkeepingTests
{
    private static readonly NodeId Peer = new(2);

    [Test]
    public void Acknowledgements_that_wait_for_one_write_become_one()
    {
        var held = new HeldMessages();
        var acknowledgement = new Message { Type = MessageType.AppendResponse, From = new NodeId(1), To = Peer, Term = 1 };
        for (ulong round = 1; round <= 1_000; round++)
        {
            held.Add(new OutboundMessage(acknowledgement with { LogIndex = 7, ReadContext = round }, AfterWrite: 1));
            held.Add(new OutboundMessage(acknowledgement with { LogIndex = 3 }, AfterWrite: 1));
        }

        held.Add(new OutboundMessage(acknowledgement with { LogIndex = 8 }, AfterWrite: 2));
        List<Message> sent = [];
        held.Release(persisted: 1, outbound => sent.Add(outbound.Message));

        Assert.That(sent, Is.EqualTo(new[] { acknowledgement with { LogIndex = 7, ReadContext = 1_000 } }));
        Assert.That(held.Count, Is.EqualTo(1));
    }

    [TestCase(new ulong[] { 5, 6, 5, 4, 4 }, "++-+-", TestName = "A_forwarded_command_is_taken_once_in_any_order")]
    [TestCase(new ulong[] { 5, 8_197, 5, 6 }, "++-+", TestName = "A_forwarded_command_behind_the_window_is_ignored")]
    [TestCase(new ulong[] { 5, (1UL << 40) + 5, 5, 6 }, "++-+", TestName = "Each_process_of_a_sender_has_its_own_window")]
    public void Duplicates(ulong[] numbers, string taken)
    {
        var deduplicator = new ForwardDeduplicator();
        Assert.That(string.Concat(numbers.Select(number => deduplicator.IsNew(Peer, number) ? '+' : '-')), Is.EqualTo(taken));
    }
}
