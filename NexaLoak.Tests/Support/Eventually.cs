using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests;

/// <summary>Waits for conditions, with a limit so generous that only a hang reaches it.</summary>
internal static class Eventually
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    // An asynchronous condition usually sends a request. At the short interval, a long wait would take the CPU from the servers.
    private static readonly TimeSpan MaxRequestInterval = TimeSpan.FromMilliseconds(100);

    public static Task Holds(Func<bool> condition, string what, TimeSpan? limit = null) =>
        PollAsync(() => Task.FromResult(condition()), () => what, limit, Interval);

    public static Task HoldsAsync(Func<Task<bool>> condition, string what, TimeSpan? limit = null) =>
        PollAsync(condition, () => what, limit, MaxRequestInterval);

    /// <summary>Repeats a step that drives the system, without backing off, until the step returns true.</summary>
    public static Task RepeatAsync(Func<Task<bool>> step, string what) => PollAsync(step, () => what, null, Interval);

    /// <summary>Waits until a value is as expected. A timeout shows the last value.</summary>
    public static Task ReadsAsync<T>(Func<Task<T>> read, Func<T, bool> isExpected, string what)
    {
        T? last = default;
        return PollAsync(async () => isExpected(last = await read()), () => $"{what}; last value: {last}", null, MaxRequestInterval);
    }

    private static async Task PollAsync(Func<Task<bool>> condition, Func<string> what, TimeSpan? limit, TimeSpan maxInterval)
    {
        long began = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
            if (elapsed >= (limit ?? Limit))
            {
                Assert.Fail($"Timed out after {elapsed.TotalSeconds:0} s waiting for: {what()}");
            }

            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(elapsed.Ticks / 10, Interval.Ticks, maxInterval.Ticks)));
        }
    }
}
