using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>When Globalping tests three servers. Routine rounds are 15 minutes apart, and the first one was at minute 0.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class RoundScheduleTests : IDisposable
{
    private readonly BannedFleet _fleet = new(3);
    private readonly FakeGlobalping _api = new();
    private readonly GlobalpingSource _source;
    private readonly RoundSchedule _schedule;
    private ulong _round;

    public RoundScheduleTests()
    {
        _source = _api.CreateSource();
        _schedule = new RoundSchedule(_source);
        TestedAt(0);
        Report();
    }

    public void Dispose() => _api.Dispose();

    [Test]
    public void Routine_rounds_keep_the_interval_that_is_shown()
    {
        Assert.That((TestedAt(14.9), TestedAt(15)), Is.EqualTo(("", "n1 n2 n3")));
        Assert.That(BanMapping.ToObserver(_source, ObservationPlan.None, _fleet.Fleet).IntervalSeconds, Is.EqualTo(900));
    }

    [Test]
    public void A_failing_server_alone_is_retested_every_minute_but_not_endlessly()
    {
        Report(2);

        Assert.That(TestedAt(0.5), Is.Empty);
        Assert.That(string.Join(',', Enumerable.Range(1, 8).Select(minute => TestedAt(minute))), Is.EqualTo("n2,n2,n2,n2,n2,n2,,"));
    }

    [Test]
    public async Task Only_retests_use_the_reserve()
    {
        (_api.Headers["X-RateLimit-Remaining"], _api.Headers["X-RateLimit-Reset"]) = ("99", "600");
        await _source.LookAsync([new ReachTarget("n1", "203.0.113.1", 443)], default);

        Assert.That(TestedAt(20), Is.Empty);
        Report(2);
        Assert.That(TestedAt(21), Is.EqualTo("n2"));
        _api.Time.Advance(TimeSpan.FromMinutes(10));
        Assert.That(TestedAt(31), Is.EqualTo("n1 n2 n3"));
    }

    private void Report(params int[] failing)
    {
        Command command = _fleet.Report("gp/AS64501", ReachClass.Dark, ++_round, failing);
        command.ReportReach.Control = ReachClass.Ok;
        _fleet.State.Send(command);
    }

    private string TestedAt(double minute)
    {
        PlannedRound? round = _schedule.Next(_fleet.Fleet, ObservationPlan.None, TimeSpan.FromMinutes(minute), FleetBuilder.Time);
        return string.Join(' ', round?.Servers.Select(node => node.Name) ?? []);
    }
}
