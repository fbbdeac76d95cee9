using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>The line has the properties that the published figures state, in virtual time.</summary>
internal sealed class PacketQueueTests
{
    // One millisecond at 10 Mbit/s.
    private static readonly byte[] Packet = new byte[1250];

    [Test]
    public void A_burst_is_delayed_paced_and_cut_at_the_length_of_the_queue()
    {
        var queue = new PacketQueue(new LineQuality { RoundTripMs = 150 }, megabits: 10, new Random(1));
        for (int sent = 0; sent < 1000; sent++)
        {
            queue.Add(Packet, now: 0);
        }

        double first = queue.NextDue;
        Assert.That(first, Is.InRange(76, 81));
        Assert.That((Drain(queue, first - 1), Drain(queue, first + 49.5), Drain(queue, 10_000)), Is.EqualTo((0, 50, 51)));
    }

    [Test]
    public void The_stated_share_is_lost()
    {
        var queue = new PacketQueue(new LineQuality { LossPercent = 2 }, megabits: 10, new Random(1));
        for (int now = 0; now < 10_000; now++)
        {
            queue.Add(Packet, now);
        }

        Assert.That(Drain(queue, 20_000), Is.EqualTo(9800).Within(50));
    }

    private static int Drain(PacketQueue queue, double now) =>
        Enumerable.Repeat(now, int.MaxValue).Select(queue.Take).TakeWhile(packet => packet is not null).Count();
}
