using NUnit.Framework;
using Raft.Jepsen.Running;

namespace NexaLoak.Tests.Jepsen;

/// <summary>For how long a cluster counts as one that answers.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ServiceWatchTests
{
    private static readonly TimeSpan Break = TimeSpan.FromMilliseconds(500), Step = TimeSpan.FromMilliseconds(100), Second = TimeSpan.FromSeconds(1);

    [Test]
    public void Service_lasts_from_the_first_answer_until_there_is_none_for_a_while()
    {
        var clock = new ManualTimeProvider();
        long acknowledged = 0;
        var watch = new ServiceWatch(() => acknowledged, Break, clock);
        Pass(20, answers: 0);
        Assert.That(watch.Streak, Is.Null, "nothing was answered yet");
        Pass(11, answers: 1);
        Assert.That(watch.Streak, Is.EqualTo(Second));
        Pass(5, answers: 0);
        Assert.That(watch.Streak, Is.EqualTo(Second + Break), "a short break is none");
        Pass(1, answers: 0);
        Assert.That(watch.Streak, Is.Null);
        Pass(2, answers: 3);
        Assert.That(watch.Streak, Is.EqualTo(Step), "it begins anew");

        void Pass(int steps, int answers)
        {
            for (int step = 0; step < steps; step++)
            {
                clock.Advance(Step);
                acknowledged += answers;
                watch.Look();
            }
        }
    }

    [Test]
    public async Task Whoever_waits_for_service_goes_on_when_it_has_lasted()
    {
        var clock = new ManualTimeProvider();
        long began = long.MaxValue;
        var watch = new ServiceWatch(() => Math.Max(0, clock.GetTimestamp() - began), Break, clock);
        using var end = new CancellationTokenSource();
        Task watching = watch.RunAsync(end.Token);
        Task<bool> waiting = watch.AwaitAsync(Second, TimeSpan.FromHours(1), CancellationToken.None);
        await clock.AdvanceSlowlyAsync(3 * Second);
        Assert.That(waiting.IsCompleted, Is.False);
        began = clock.GetTimestamp();
        await clock.AdvanceUntilAsync(() => waiting.IsCompleted, "the wait is over");
        Assert.That(await waiting, Is.True);
        Assert.That(clock.GetElapsedTime(began), Is.GreaterThanOrEqualTo(Second));
        await end.CancelAsync();
        await watching;
    }

    /// <summary>A run whose cluster never comes back goes on, and ends.</summary>
    [Test]
    public async Task Nobody_waits_for_ever()
    {
        var clock = new ManualTimeProvider();
        var watch = new ServiceWatch(() => 0, Break, clock);
        Task<bool> waiting = watch.AwaitAsync(Second, 5 * Second, CancellationToken.None);
        await clock.AdvanceSlowlyAsync(4 * Second);
        Assert.That(waiting.IsCompleted, Is.False);
        await clock.AdvanceUntilAsync(() => waiting.IsCompleted, "the wait is over");
        Assert.That(await waiting, Is.False);

        using var stop = new CancellationTokenSource();
        waiting = watch.AwaitAsync(Second, TimeSpan.FromHours(1), stop.Token);
        await stop.CancelAsync();
        Assert.That(await waiting, Is.False, "a run that ends waits no longer");
    }
}
