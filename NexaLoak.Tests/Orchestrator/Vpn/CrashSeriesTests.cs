using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>How a program's crashes appear in the status.</summary>
[Parallelizable]
public sealed class CrashSeriesTests
{
    [TestCase(3, 30, true)]
    [TestCase(3, 6, true)]
    [TestCase(2, 30, false)]
    [TestCase(3, 601, false)]
    public void Three_close_crashes_are_reported_for_ten_minutes(int count, int runSeconds, bool isReported)
    {
        var time = new ManualTimeProvider();
        var health = new ControllerHealth(time);
        using var crashes = new CrashSeries("The site", health, time);
        for (int crash = 0; crash < count; crash++)
        {
            time.Advance(TimeSpan.FromSeconds(runSeconds));
            crashes.Add("it was killed.");
        }

        time.Advance(TimeSpan.FromMinutes(9));
        Assert.That(health.DegradedSince.HasValue, Is.EqualTo(isReported));

        time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(health.DegradedSince, Is.Null);
    }

    [Test]
    public void Repeated_crashes_need_the_operator_at_once()
    {
        NodeView view = RolloutLog.LeaderView;
        view = view with
        {
            Degraded = view.Degraded.Add(nameof(EngineSupervisor), view.NowUnixMs),
            Vpn = view.Vpn with { LastCrash = (view.NowUnixMs, "It was killed.") },
        };

        Verdict verdict = ControllerFindings.Of(RolloutLog.Create(1).State.View.Fleet, view).Single();

        Assert.That((verdict.Level, verdict.You), Is.EqualTo((VerdictLevel.NeedsYou, "Fix the cause: It was killed.")));
    }

    [TestCase(nameof(SiteSupervisor), "The site of n1 is failing")]
    [TestCase(nameof(EdgeSupervisor), "The edge proxy of n1 is failing")]
    public void Other_failing_programs_are_named_and_need_the_operator_after_a_minute(string controller, string headline)
    {
        NodeView view = RolloutLog.LeaderView;
        view = view with { Degraded = view.Degraded.Add(controller, view.NowUnixMs - 60_000) };

        Verdict verdict = ControllerFindings.Of(RolloutLog.Create(1).State.View.Fleet, view).Single();

        Assert.That((verdict.Level, verdict.Headline), Is.EqualTo((VerdictLevel.NeedsYou, headline)));
    }

    [Test]
    public void A_single_crash_is_a_warning_for_a_day()
    {
        var time = new ManualTimeProvider();
        var reporter = new VpnReporter(new VpnSettings(443));
        using var folder = new TempDirectory();
        using var engine = new EngineSupervisor(
            new VpnSettings(443),
            new FakeHost(folder.Path),
            reporter,
            time,
            NullLogger<EngineSupervisor>.Instance
        );
        engine.RestartHung();
        reporter.OnRunning();

        Assert.That(WarningAfter(hours: 23), Does.Contain("It stopped accepting connections"));
        Assert.That(WarningAfter(hours: 24), Is.Empty);

        string WarningAfter(int hours) => VpnReview.Warning(reporter.Report, time.GetUtcNow().AddHours(hours).ToUnixTimeMilliseconds());
    }
}
