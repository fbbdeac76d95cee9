using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Support;

/// <summary>Waits for conditions, with a limit so generous that only a hang reaches it.</summary>
internal static class Eventually
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    // An asynchronous condition usually sends a request. At the short interval, a long wait would take the CPU from the servers.
    private static readonly TimeSpan MaxRequestInterval = TimeSpan.FromMilliseconds(100);

    // An attempt on an acceptance server starts several processes.
    private static readonly TimeSpan ProcessInterval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan MaxProcessInterval = TimeSpan.FromMilliseconds(1600);

    public static Task Holds(Func<bool> condition, string what, TimeSpan? limit = null) =>
        PollAsync(() => Task.FromResult(condition()), holds => holds, what, limit, _ => Interval);

    public static Task HoldsAsync(Func<Task<bool>> condition, string what, TimeSpan? limit = null) =>
        PollAsync(condition, holds => holds, what, limit, RequestPause);

    /// <summary>Repeats a step that drives the system, without backing off, until the step returns true.</summary>
    public static Task RepeatAsync(Func<Task<bool>> step, string what) => PollAsync(step, done => done, what, null, _ => Interval);

    /// <summary>Waits until a value is as expected, and returns it. A timeout shows the last value.</summary>
    public static Task<T> ReadsAsync<T>(Func<Task<T>> read, Func<T, bool> isExpected, string what) =>
        PollAsync(read, isExpected, what, null, RequestPause);

    /// <summary>Like <see cref="ReadsAsync"/>, for attempts that cost a process each: slower, and with twice the limit.</summary>
    public static Task<T> UntilAsync<T>(Func<Task<T>> attempt, Func<T, bool> isDone, string what) =>
        PollAsync(attempt, isDone, what, 2 * Limit, elapsed => Clamp(elapsed + ProcessInterval, MaxProcessInterval));

    /// <summary>Repeats a command until it succeeds, and returns its standard output.</summary>
    public static async Task<string> SucceedsAsync(Func<Task<ProgramResult>> command, string what) =>
        (await UntilAsync(command, result => result.ExitCode == 0, what)).Text;

    private static TimeSpan RequestPause(TimeSpan elapsed) => Clamp(elapsed / 10, MaxRequestInterval);

    private static TimeSpan Clamp(TimeSpan pause, TimeSpan max) => TimeSpan.FromTicks(Math.Clamp(pause.Ticks, Interval.Ticks, max.Ticks));

    private static async Task<T> PollAsync<T>(
        Func<Task<T>> read, Func<T, bool> isDone, string what, TimeSpan? limit, Func<TimeSpan, TimeSpan> pause)
    {
        long began = Stopwatch.GetTimestamp();
        T value;
        while (!isDone(value = await read()))
        {
            TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
            if (elapsed >= (limit ?? Limit))
            {
                string last = value is bool ? "" : $"; last value: {value}";
                Assert.Fail($"Timed out after {elapsed.TotalSeconds:0} s waiting for: {what}{last}");
            }

            await Task.Delay(pause(elapsed));
        }

        return value;
    }
}
