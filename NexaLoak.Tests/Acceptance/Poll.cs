using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Like <see cref="Eventually"/>, for attempts that cost a process each: slower, and a timeout shows the last result.</summary>
internal static class Poll
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    public static async Task<T> UntilAsync<T>(Func<Task<T>> attempt, Func<T, bool> isDone, string what)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            T result = await attempt();
            if (isDone(result))
            {
                return result;
            }

            Assert.That(Stopwatch.GetElapsedTime(began), Is.LessThan(Limit), $"Timed out waiting for: {what}\nLast result: {result}");
            await Task.Delay(Interval);
        }
    }

    /// <summary>Repeats a command until it succeeds, and returns its standard output.</summary>
    public static async Task<string> UntilSuccessAsync(Func<Task<CommandResult>> command, string what) =>
        (await UntilAsync(command, result => result.ExitCode == 0, what)).Output;
}
