using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>When an engine's crashes degrade its supervisor.</summary>
[Parallelizable]
public sealed class CrashSeriesTests
{
    [TestCase(3, 30, true)]
    [TestCase(2, 30, false)]
    [TestCase(3, 1, false)]
    [TestCase(3, 601, false)]
    public void Three_close_crashes_are_reported_for_ten_minutes(int count, int runSeconds, bool isReported)
    {
        var time = new ManualTimeProvider();
        var health = new ControllerHealth(time);
        using var crashes = new CrashSeries(health, time);
        for (int crash = 0; crash < count; crash++)
        {
            time.Advance(TimeSpan.FromSeconds(runSeconds));
            crashes.Add(TimeSpan.FromSeconds(runSeconds), "it was killed.");
        }

        time.Advance(TimeSpan.FromMinutes(9));
        Assert.That(health.DegradedSince.HasValue, Is.EqualTo(isReported));

        time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(health.DegradedSince, Is.Null);
    }
}
