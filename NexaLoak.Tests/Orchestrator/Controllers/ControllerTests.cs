using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>What wakes a controller, and what happens when it throws.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ControllerTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private volatile Exception? _error;

    [TestCase(typeof(InvalidOperationException))]
    [TestCase(typeof(TaskCanceledException), Description = "A timeout is a failure, not a request to stop.")]
    public async Task A_failing_controller_is_degraded_and_retried_until_it_recovers(Type exception)
    {
        _error = (Exception)Activator.CreateInstance(exception)!;
        using ScriptedController controller = await StartAsync(Trigger.Every(Second));

        await _time.AdvanceUntilAsync(() => controller.Health.Failures >= 3, "it is retried");
        Assert.That(controller.Health.DegradedSince, Is.Not.Null);
        Assert.That(controller.Health.LastError, Is.SameAs(_error));
        Assert.That(controller.Shutdowns, Is.Zero);

        _error = null;
        await _time.AdvanceUntilAsync(() => controller.Health.DegradedSince is null, "it recovers");
        await controller.StopAsync(CancellationToken.None);
        Assert.That(controller.Shutdowns, Is.EqualTo(1));
    }

    [Test]
    public void The_delay_doubles_up_to_a_limit_and_starts_over_only_after_a_quiet_period()
    {
        var health = new ControllerHealth(_time);
        DateTimeOffset first = _time.GetUtcNow();
        double Fail() => health.Fail(new IOException()).TotalSeconds;

        Assert.That(Enumerable.Range(0, 7).Select(_ => Fail()), Is.EqualTo([1, 2, 4, 8, 16, 30, 30]));

        health.Recover();
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.That((Fail(), health.DegradedSince), Is.EqualTo((30d, (DateTimeOffset?)first)), "a controller that flaps");

        health.Recover();
        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.That((Fail(), health.DegradedSince), Is.EqualTo((1d, (DateTimeOffset?)_time.GetUtcNow())));
    }

    [Test]
    public async Task A_watched_task_that_throws_cancels_the_pass_and_restarts_the_controller()
    {
        using var controller = new ScriptedController(
            Trigger.Continuous,
            token => Task.Delay(Timeout.Infinite, token),
            _time,
            NullLogger<Controller>.Instance
        );
        await controller.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => controller.Passes == 1, "it runs");

        var cancelled = new CancellationToken(canceled: true);
        await controller.WatchAsync(Task.FromCanceled(cancelled), cancelled);
        var error = new IOException();
        await controller.WatchAsync(Task.FromException(error), CancellationToken.None);

        await _time.AdvanceUntilAsync(() => controller.Passes == 2, "it runs again");
        Assert.That((controller.Health.Failures, controller.Health.LastError), Is.EqualTo((1, (Exception)error)));
        await _time.AdvanceUntilAsync(() => controller.Health.DegradedSince is null, "it recovers during its endless pass");
    }

    [Test]
    public async Task A_controller_ends_with_its_Raft_node()
    {
        _error = new RaftStoppedException(new IOException());
        using ScriptedController controller = await StartAsync(Trigger.Continuous);

        await controller.ExecuteTask!.WaitAsync(Eventually.Limit);
        Assert.That((controller.Passes, controller.Health.Failures, controller.Shutdowns), Is.EqualTo((1, 0, 1)));
    }

    [Test]
    public async Task A_change_of_the_watched_part_starts_a_pass()
    {
        using ScriptedController controller = await StartAsync(Trigger.OnChange(_log.State, fleet => fleet.Nodes));
        await Eventually.Holds(() => controller.Passes == 1, "the first pass");

        _log.Send(FleetBuilder.Agree());
        await _time.AdvanceSlowlyAsync(Second * 5);
        Assert.That(controller.Passes, Is.EqualTo(1));

        _log.Send(FleetBuilder.Register(1), 1);
        await Eventually.Holds(() => controller.Passes == 2, "the second pass");
    }

    [Test]
    public async Task A_condition_holds_passes_back()
    {
        using ScriptedController controller = await StartAsync(Trigger.NowAndEvery(Second).When(_log.State, fleet => !fleet.Nodes.IsEmpty));
        await _time.AdvanceSlowlyAsync(Second * 5);
        Assert.That(controller.Passes, Is.Zero);

        _log.Send(FleetBuilder.Register(1), 1);
        await _time.AdvanceUntilAsync(() => controller.Passes >= 3, "it runs periodically");
    }

    [Test]
    public async Task A_leaders_controller_is_degraded_only_by_failures_and_only_while_it_leads()
    {
        var raft = new FakeRaft(_log);
        int passes = 0;
        using var controller = new Leading(raft, _time, () =>
        {
            Interlocked.Increment(ref passes);
            return Task.FromException(_error ?? new CommandRefusedException("The state has moved on."));
        });
        await controller.StartAsync(CancellationToken.None);
        await _time.AdvanceSlowlyAsync(Second * 3);
        Assert.That(Volatile.Read(ref passes), Is.Zero);

        raft.Lead(1);
        await _time.AdvanceUntilAsync(() => Volatile.Read(ref passes) >= 3, "a refused proposal is repeated");
        Assert.That(controller.Health.Failures, Is.Zero);

        _error = new InvalidOperationException();
        await _time.AdvanceUntilAsync(() => controller.Health.DegradedSince is not null, "it is degraded");
        raft.Show(Role.Follower, 2);
        await Eventually.Holds(() => controller.Health.DegradedSince is null, "a follower does not report it");

        int failures = controller.Health.Failures;
        raft.Lead(3);
        await _time.AdvanceUntilAsync(() => controller.Health.Failures > failures, "it runs in the next leadership");
    }

    [Test]
    public async Task A_controller_whose_proposals_are_always_refused_is_degraded_while_it_leads()
    {
        var raft = new FakeRaft(_log);
        using var controller = new Leading(raft, _time, () => throw new CommandRefusedException("It is malformed."));
        await controller.StartAsync(CancellationToken.None);
        raft.Lead(1);

        await _time.AdvanceUntilAsync(() => controller.Health.DegradedSince is not null, "it is degraded");
        raft.Show(Role.Follower, 2);
        await Eventually.Holds(() => controller.Health.DegradedSince is null, "a follower does not report it");
    }

    [TestCase(30, 1, false)]
    [TestCase(5, 60, false)]
    [TestCase(30, 120, false)]
    [TestCase(30, 3, true)]
    public void Transient_errors_count_only_while_they_keep_recurring(int count, int gapSeconds, bool isDegraded)
    {
        var health = new ControllerHealth(_time);
        for (int error = 0; error < count; error++)
        {
            _time.Advance(Second * gapSeconds);
            health.ReportTransient(new IOException());
        }

        Assert.That(health.DegradedSince is not null, Is.EqualTo(isDegraded));
        Assert.That(health.TakeReminder() is not null, Is.EqualTo(isDegraded), "the log has the error that the status points to");
        _time.Advance(Second * 90);
        Assert.That(health.DegradedSince, Is.Null);
    }

    [Test]
    public void A_reported_error_lasts_until_a_success_and_is_logged_again()
    {
        var health = new ControllerHealth(_time);
        (DateTimeOffset first, var error) = (_time.GetUtcNow(), new IOException());
        health.Report(error);
        Assert.That(health.TakeReminder(), Is.Null);

        _time.Advance(TimeSpan.FromHours(1));
        health.Report(error);
        health.Recover();
        Assert.That(health.DegradedSince, Is.EqualTo(first));
        Assert.That((Exception?[])[health.TakeReminder(), health.TakeReminder()], Is.EqualTo((Exception?[])[error, null]));

        health.Report(null);
        Assert.That(health.DegradedSince, Is.Null);
    }

    private async Task<ScriptedController> StartAsync(Trigger trigger)
    {
        var controller = new ScriptedController(
            trigger,
            _ => _error is { } error ? throw error : Task.CompletedTask,
            _time,
            NullLogger<Controller>.Instance
        );
        await controller.StartAsync(CancellationToken.None);
        return controller;
    }

    private sealed class Leading(IRaft raft, TimeProvider time, Func<Task> pass) : LeaderController(raft, time, NullLogger.Instance)
    {
        protected override Trigger Trigger => Trigger.NowAndEvery(Second);

        protected override Task ReconcileAsync(ulong term, CancellationToken lost) => pass();
    }
}
