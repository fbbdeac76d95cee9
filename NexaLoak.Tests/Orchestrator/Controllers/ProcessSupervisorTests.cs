using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>The rules that the engine, the site, HAProxy and the relays share.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ProcessSupervisorTests
{
    [Test]
    public async Task A_current_process_is_adopted_and_restarts_only_on_request()
    {
        await using var program = new SupervisedModel(isRunning: true);

        await RequestAsync(program, isRestart: false);
        Assert.That(program.Launches, Is.Zero);

        await RequestAsync(program, isRestart: true);
        Assert.That((program.Launches, program.Stops), Is.EqualTo((1, 0)));
    }

    [TestCase(3, 15, true)]
    [TestCase(2, 15, false)]
    [TestCase(3, 1, false)]
    public async Task Three_crashes_are_reported_but_early_exits_are_failed_starts(int exits, int runSeconds, bool isReported)
    {
        await using var program = new SupervisedModel(reportsFailedStarts: true);
        for (int exit = 1; exit <= exits; exit++)
        {
            await RequestAsync(program, isRestart: false);
            program.Time.Advance(TimeSpan.FromSeconds(runSeconds));

            // A request that changes nothing must not make the run look short.
            await RequestAsync(program, isRestart: false);
            program.Crash();
            await Eventually.Holds(() => program.Stops == exit, "the exit is noticed");
        }

        await RequestAsync(program, isRestart: true);
        Assert.That(program.Health.DegradedSince.HasValue, Is.EqualTo(isReported));
    }

    [Test]
    public async Task A_deliberate_restart_of_the_data_plane_ends_a_series_of_crashes()
    {
        await using var program = new SupervisedModel();
        string[] reasons = ["It was killed.", "It was killed.", "It was killed.", ProcessSupervisor.StoppedOnPurpose];
        foreach ((int index, string reason) in reasons.Index())
        {
            await RequestAsync(program, isRestart: false);
            program.Time.Advance(TimeSpan.FromSeconds(15));
            program.Crash(reason);
            await Eventually.Holds(() => program.Stops == index + 1, "the exit is noticed");

            Assert.That(program.Health.DegradedSince.HasValue, Is.EqualTo(index == 2));
        }
    }

    [Test]
    public async Task A_failed_restart_is_reported_and_retried_although_the_old_process_runs()
    {
        await using var program = new SupervisedModel(isRunning: true) { CanStart = false };

        StartRequest request = await RequestAsync(program, isRestart: true);
        Assert.That(await request.Failed.Task, Is.EqualTo("The disk is full."));
        Assert.That(program.Health.DegradedSince, Is.Not.Null);

        program.CanStart = true;
        await program.Time.AdvanceUntilAsync(() => program.Health.DegradedSince is null, "it recovers");
        Assert.That(program.Launches, Is.EqualTo(1));
    }

    [TestCase(null, 60)]
    [TestCase(0.5, 60)]
    [TestCase(0.001, 15)]
    public async Task A_hung_process_is_replaced_and_sooner_if_it_wants_no_CPU(double? load, int seconds)
    {
        await using var program = new SupervisedModel(isRunning: true) { Answer = new TaskCompletionSource().Task, Load = load };
        StartRequest request = await RequestAsync(program, isRestart: false);

        await program.Time.AdvanceUntilAsync(() => program.Launches == 1, "it is restarted");

        Assert.That(await request.Failed.Task, Is.EqualTo($"It did not answer for {seconds} s."));
    }

    [Test]
    public async Task A_slow_process_is_left_alone()
    {
        var answer = new TaskCompletionSource();
        await using var program = new SupervisedModel(isRunning: true) { Answer = answer.Task };
        await Eventually.Holds(() => program.Runs == 1, "it is adopted");
        program.Time.Advance(TimeSpan.FromSeconds(10));
        await Eventually.Holds(() => program.Probes == 1, "it is probed");

        program.Time.Advance(TimeSpan.FromSeconds(55));
        answer.SetResult();

        await program.Time.AdvanceUntilAsync(() => program.Probes >= 3, "it is probed again");
        Assert.That((program.Launches, program.Stops), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task An_unwanted_program_is_stopped_and_its_failure_is_forgotten()
    {
        await using var program = new SupervisedModel(isRunning: true) { CanStart = false };
        await RequestAsync(program, isRestart: true);

        program.IsWanted = false;
        await RequestAsync(program, isRestart: false);
        Assert.That((program.IsRunning, program.Health.DegradedSince.HasValue), Is.EqualTo((false, false)));

        (program.IsWanted, program.CanStart) = (true, true);
        await RequestAsync(program, isRestart: false);
        Assert.That(program.IsRunning, Is.True);
    }

    private static async Task<StartRequest> RequestAsync(SupervisedModel program, bool isRestart)
    {
        StartRequest request = program.Supervisor.Request(isRestart);
        await request.Handled.Task.WaitAsync(Eventually.Limit);
        return request;
    }
}
