using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Like <see cref="Eventually"/>, for attempts that cost a process each: slower, and a timeout shows the last result.</summary>
internal static class Poll
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    // Each attempt starts several processes, so long waits at a short interval would take the CPU from the servers.
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMilliseconds(1600);

    public static async Task<T> UntilAsync<T>(Func<Task<T>> attempt, Func<T, bool> isDone, string what)
    {
        long began = Stopwatch.GetTimestamp();
        for (TimeSpan interval = FirstInterval; ; interval = interval < MaxInterval ? interval * 2 : interval)
        {
            T result = await attempt();
            if (isDone(result))
            {
                return result;
            }

            Assert.That(Stopwatch.GetElapsedTime(began), Is.LessThan(Limit), $"Timed out waiting for: {what}\nLast result: {result}");
            await Task.Delay(interval);
        }
    }

    /// <summary>Repeats a command until it succeeds, and returns its standard output.</summary>
    public static async Task<string> UntilSuccessAsync(Func<Task<CommandResult>> command, string what) =>
        (await UntilAsync(command, result => result.ExitCode == 0, what)).Output;
}
