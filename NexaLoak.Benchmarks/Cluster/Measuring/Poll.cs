using System.Diagnostics;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>Waits for a cluster to reach a state.</summary>
internal static class Poll
{
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(30);

    public static async Task UntilAsync(string expected, Func<Task<bool>> holds)
    {
        var clock = Stopwatch.StartNew();
        while (!await holds().WaitAsync(Timeout))
        {
            if (clock.Elapsed > Timeout)
            {
                throw new TimeoutException($"Timed out waiting for {expected}.");
            }

            await Task.Delay(1);
        }
    }
}
