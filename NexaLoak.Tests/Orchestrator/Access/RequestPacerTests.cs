using NexaLoak.Orchestrator.Api.Access;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

public sealed class RequestPacerTests
{
    [Test]
    public void A_client_that_waits_for_each_response_is_held_to_its_rate()
    {
        var time = new ManualTimeProvider();
        var pacer = new RequestPacer(time);
        for (int request = 0; request < 1_050; request++)
        {
            time.Advance(pacer.Reserve("shop", 50));
        }

        Assert.That(time.GetElapsedTime(0).TotalSeconds, Is.EqualTo(20).Within(0.1));
    }

    [Test]
    public void A_burst_waits_at_most_three_seconds_and_delays_nobody_else()
    {
        var time = new ManualTimeProvider();
        var pacer = new RequestPacer(time);

        double[] delays = [.. Enumerable.Range(0, 10_000).Select(_ => pacer.Reserve("shop", 50).TotalSeconds)];

        Assert.That((delays.Count(delay => delay == 0), delays.Max()), Is.EqualTo((50, 3.0)));
        Assert.That(pacer.Reserve("other", 50), Is.EqualTo(TimeSpan.Zero));
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.That(pacer.Reserve("shop", 50), Is.EqualTo(TimeSpan.Zero));
    }
}
