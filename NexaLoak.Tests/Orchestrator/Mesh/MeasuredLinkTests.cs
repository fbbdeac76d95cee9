using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>What a server tells of a link, by its pings' answers.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class MeasuredLinkTests
{
    private static readonly MeshSettings Settings = new();

    [Test]
    public void A_link_is_told_at_once_by_its_quickest_answer_and_its_jitter_is_not()
    {
        var time = new ManualTimeProvider();
        var link = new MeasuredLink(time);
        Answer(time, link, 90, 8, 11);
        Assert.That(link.Told, Is.EqualTo(4_000), "half a round trip");
        Answer(time, link, 60, 60, 60);
        Assert.That(link.Told, Is.EqualTo(4_000), "26 ms more are tolerated");
        Answer(time, link, 70, 71, 72);
        Assert.That(link.Told, Is.EqualTo(35_000));
    }

    [Test]
    public void A_dead_link_is_told_after_half_the_time_that_traffic_may_stand_still_and_is_asked_often_before()
    {
        var time = new ManualTimeProvider();
        var link = new MeasuredLink(time);
        Answer(time, link, 2, 2, 2);
        int asked = 0;
        for (long begun = time.GetTimestamp(); link.Told < ShortestWays.Unreachable; time.Advance(TimeSpan.FromMilliseconds(100)))
        {
            asked += link.NextPing(Settings) is null ? 0 : 1;
            link.Judge(Settings);
            Assert.That(time.GetElapsedTime(begun).TotalMilliseconds, Is.LessThanOrEqualTo(Settings.PeerAliveTimeoutMs / 2));
        }

        Assert.That(asked, Is.EqualTo(5), "after 15, 20, 25, 30 and 35 s");
        Answer(time, link, 2, 2, 2);
        Assert.That(link.Told, Is.EqualTo(1_000), "it is back");
    }

    [Test]
    public void An_answer_to_an_earlier_ping_says_nothing()
    {
        var time = new ManualTimeProvider();
        var link = new MeasuredLink(time);
        ulong first = link.NextPing(Settings)!.Value;
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That(link.NextPing(Settings), Is.EqualTo(first + 1));
        for (int answer = 0; answer < 3; answer++)
        {
            link.Take(first, Settings);
        }

        link.Judge(Settings);
        Assert.That(link.Told, Is.EqualTo(ShortestWays.Unreachable));
    }

    // One round of pings, whose answers take so many milliseconds.
    private static void Answer(ManualTimeProvider time, MeasuredLink link, params int[] answers)
    {
        time.Advance(TimeSpan.FromMilliseconds(Settings.SendPingIntervalMs));
        foreach (int answer in answers)
        {
            ulong number = link.NextPing(Settings)!.Value;
            time.Advance(TimeSpan.FromMilliseconds(answer));
            link.Take(number, Settings);
        }

        link.Judge(Settings);
    }
}
