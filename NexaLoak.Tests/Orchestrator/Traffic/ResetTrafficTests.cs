using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Traffic that a server has not reported when a user's usage is reset.</summary>
public sealed class ResetTrafficTests
{
    [Test]
    public void It_counts_in_the_history_but_not_in_the_new_period_even_after_a_restart()
    {
        const uint Hour = (uint)(CountingFleet.Start / TimeSpan.MillisecondsPerHour);
        var fleet = new CountingFleet();
        byte[] saved = [];
        var book = new TrafficBook([], 1, bytes => saved = bytes);
        book.Add(Hour, [(1, 0, 70)]);

        book.Reset([1]);
        book = new TrafficBook(saved, 1, _ => { });
        book.Add(Hour, [(1, 0, 5)]);
        fleet.Send(new Command { ReportTraffic = book.Next(fleet.Server(1)) });

        Assert.That((fleet.Used(), fleet.Days(), fleet.Month()), Is.EqualTo((5UL, 75UL, 75UL)));
    }

    [TestCase(5_000, true)]
    [TestCase(60_000, false)]
    public void It_is_reported_just_before_a_scheduled_reset(long leadMs, bool isUrgent)
    {
        long now = CountingFleet.Start + (30 * CountingFleet.Day) - leadMs;
        Assert.That(Quota.IsUrgent(new CountingFleet().State, CountingFleet.Part(1, now), now), Is.EqualTo(isUrgent));
    }
}
