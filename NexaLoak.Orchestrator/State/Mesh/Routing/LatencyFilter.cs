namespace NexaLoak.Orchestrator.Fleet.Mesh.Routing;

/// <summary>Smooths what is measured on a link (<c>DampingResistance</c>), so that one slow packet moves no route. A pure function, in whole numbers: the same on every server.</summary>
internal static class LatencyFilter
{
    /// <summary>The resistance that would never let a new value through, in thousandths.</summary>
    public const int Whole = 1_000;

    /// <summary>What a link's latency is taken for after another measurement, in microseconds.</summary>
    /// <param name="before">What it was taken for so far; <see cref="ShortestWays.Unreachable"/> while the link was down.</param>
    /// <param name="measured">The measurement. A link that comes up or goes down does so at once.</param>
    /// <param name="resistance">How much of the old value stays, in thousandths: from 0, nothing, to 999.</param>
    public static long Next(long before, long measured, int resistance)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(resistance);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(resistance, Whole);
        return before >= ShortestWays.Unreachable || measured >= ShortestWays.Unreachable
            ? measured
            : measured + ((before - measured) * resistance / Whole);
    }
}
