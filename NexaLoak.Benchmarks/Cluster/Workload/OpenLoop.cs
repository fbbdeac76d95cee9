using System.Diagnostics;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>
/// Sends requests at a fixed rate, whether or not earlier ones have completed. Latency counts from the scheduled time of a request, so a
/// stall delays every request that was due during it.
/// </summary>
internal static class OpenLoop
{
    private const int MaxInFlight = 10_000;

    public static Task<LoadResult> RunAsync(Func<ValueTask<bool>> request, int perSecond, TimeSpan time) =>
        Task.Factory.StartNew(() => Run(request, perSecond, time), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static LoadResult Run(Func<ValueTask<bool>> request, int perSecond, TimeSpan time)
    {
        var latencies = new LatencyHistogram();
        var clock = Stopwatch.StartNew();
        int inFlight = 0;
        int failed = 0;
        Exception? error = null;
        for (long sent = 0; clock.Elapsed < time; )
        {
            var due = TimeSpan.FromSeconds((double)sent / perSecond);
            if (due > clock.Elapsed || Volatile.Read(ref inFlight) >= MaxInFlight)
            {
                Thread.Sleep(1);
                continue;
            }

            sent++;
            Interlocked.Increment(ref inFlight);
            _ = SendAsync(due);
        }

        SpinWait.SpinUntil(() => Volatile.Read(ref inFlight) == 0);
        return error is null ? latencies.Summarize(clock.Elapsed, failed) : throw new InvalidOperationException(error.Message, error);

        async Task SendAsync(TimeSpan due)
        {
            try
            {
                if (await request().ConfigureAwait(false))
                {
                    latencies.Add(clock.Elapsed - due);
                }
                else
                {
                    Interlocked.Increment(ref failed);
                }
            }
            catch (Exception e)
            {
                error = e;
            }

            Interlocked.Decrement(ref inFlight);
        }
    }
}
