using System.Diagnostics;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>The client of every measurement: some requests in flight, each followed by the next as soon as it is answered.</summary>
internal static class ClosedLoop
{
    /// <summary>Runs for a while.</summary>
    /// <param name="request">Sends one request; false when it failed, which ends its line of requests.</param>
    /// <param name="inFlight">Lines of requests.</param>
    /// <param name="time">How long new ones are sent.</param>
    /// <param name="findBeat">Whether to look for a <see cref="HostBeat"/> afterwards.</param>
    public static async Task<LoadResult> RunAsync(Func<ValueTask<bool>> request, int inFlight, TimeSpan time, bool findBeat = false)
    {
        long began = Stopwatch.GetTimestamp();
        long end = began + (long)(time.TotalSeconds * Stopwatch.Frequency);
        Line[] lines = await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => Task.Run(() => SendAsync(request, end))));
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        double[] microseconds = [.. lines.SelectMany(static line => line.Microseconds.Where(static one => one >= 0))];
        int failed = lines.Count(static line => line.Microseconds[^1] < 0);
        LoadResult seen = microseconds.Length == 0 ? new LoadResult(0, seconds, 0, 0, failed) : LoadResult.Of(microseconds, seconds, failed);
        return findBeat && failed == 0 ? seen with { Beat = HostBeat.Of(lines.SelectMany(static line => line.Requests()), seen.P99) } : seen;
    }

    private static async Task<Line> SendAsync(Func<ValueTask<bool>> request, long end)
    {
        List<double> microseconds = [];
        long began = Stopwatch.GetTimestamp();
        long now = began;
        do
        {
            long sent = now;
            bool done = await request().ConfigureAwait(false);
            now = Stopwatch.GetTimestamp();
            microseconds.Add(done ? Stopwatch.GetElapsedTime(sent, now).TotalMicroseconds : -1);
            if (!done)
            {
                break;
            }
        }
        while (now < end);
        return new Line(began, microseconds);
    }

    /// <summary>Requests that followed each other, and how long each took; a negative time at the end stands for a failure.</summary>
    private sealed record Line(long Began, List<double> Microseconds)
    {
        public IEnumerable<(long Ended, double Microseconds)> Requests()
        {
            double now = Stopwatch.GetElapsedTime(0, Began).TotalMicroseconds;
            foreach (double one in Microseconds)
            {
                now += one;
                yield return ((long)now / TimeSpan.MicrosecondsPerMillisecond, one);
            }
        }
    }
}
