using System.Diagnostics;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>Keeps a fixed number of requests in flight. A client stops at its first failed request.</summary>
internal static class ClosedLoop
{
    public static async Task<LoadResult> RunAsync(Func<ValueTask<bool>> request, int inFlight, TimeSpan time)
    {
        var latencies = new LatencyHistogram();
        long began = Stopwatch.GetTimestamp();
        long end = began + (long)(time.TotalSeconds * Stopwatch.Frequency);
        bool[] succeeded = await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => Task.Run(SendAsync)));
        return latencies.Summarize(Stopwatch.GetElapsedTime(began), succeeded.Count(static success => !success));

        async Task<bool> SendAsync()
        {
            for (long now = Stopwatch.GetTimestamp(); now < end; )
            {
                long sent = now;
                if (!await request().ConfigureAwait(false))
                {
                    return false;
                }

                now = Stopwatch.GetTimestamp();
                latencies.Add(Stopwatch.GetElapsedTime(sent, now));
            }

            return true;
        }
    }
}
