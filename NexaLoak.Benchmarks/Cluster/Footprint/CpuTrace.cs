namespace NexaLoak.Benchmarks.Cluster.Footprint;

/// <summary>Readings of a process's CPU time.</summary>
internal sealed class CpuTrace
{
    private const double BusyShare = 0.03;

    private readonly List<(TimeSpan At, TimeSpan Used)> _readings = [];

    /// <summary>The average share of one core, from the first reading to the last.</summary>
    public double Share => ShareBetween(_readings[0], _readings[^1]);

    /// <summary>How often the process became busy. Consecutive busy intervals count once.</summary>
    public int Bursts
    {
        get
        {
            bool[] isBusy = [.. _readings.Zip(_readings.Skip(1), static (from, to) => ShareBetween(from, to) > BusyShare)];
            return isBusy.Where((busy, i) => busy && (i == 0 || !isBusy[i - 1])).Count();
        }
    }

    public void Add(TimeSpan at, TimeSpan used) => _readings.Add((at, used));

    private static double ShareBetween((TimeSpan At, TimeSpan Used) from, (TimeSpan At, TimeSpan Used) to) =>
        (to.Used - from.Used) / (to.At - from.At);
}
