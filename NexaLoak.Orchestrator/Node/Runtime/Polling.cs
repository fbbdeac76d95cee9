using System.Diagnostics;

namespace NexaLoak.Orchestrator;

/// <summary>Waits for the fleet to reach a state.</summary>
internal static class Polling
{
    /// <summary>Reads a value until it is as wanted or the timeout has passed, and returns the last one.</summary>
    public static async Task<T> UntilAsync<T>(
        Func<Task<T>> read,
        Predicate<T> isDone,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        int intervalMs = 1_000
    )
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            T value = await read();
            if (isDone(value) || Stopwatch.GetElapsedTime(started) > timeout)
            {
                return value;
            }

            await Task.Delay(intervalMs, cancellationToken);
        }
    }
}
