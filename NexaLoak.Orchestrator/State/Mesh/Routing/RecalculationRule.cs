namespace NexaLoak.Orchestrator.Fleet.Mesh.Routing;

/// <summary>Whether a link has changed so much that the ways are worth another look: a pure function, in whole numbers.</summary>
/// <param name="Tolerance"><c>JitterTolerance</c>: by how many microseconds a latency may change. With 0 and a multiplier of 1, every change counts.</param>
/// <param name="MultiplierThousandths"><c>JitterToleranceMultiplier</c>: 1100 tolerates another tenth of the latency, since slow links vary more. 1000 and below tolerate nothing more.</param>
/// <param name="CoolDown"><c>RecalculateCoolDown</c>: how long a change of latency waits after the last calculation.</param>
internal readonly record struct RecalculationRule(long Tolerance, int MultiplierThousandths, TimeSpan CoolDown)
{
    private const int Whole = 1_000;

    /// <summary>Whether a link's new latency calls for a calculation. One that appears or dies always does, also within the cool-down.</summary>
    /// <param name="used">
    /// The latency that the last calculation went by, in microseconds. Not the last one measured: a link that gets slower little by little would never count.
    /// </param>
    /// <param name="current">What it is now.</param>
    /// <param name="sinceLast">How long ago the last calculation was.</param>
    public bool IsDue(long used, long current, TimeSpan sinceLast)
    {
        bool wasUp = used < ShortestWays.Unreachable;
        bool isUp = current < ShortestWays.Unreachable;
        return wasUp != isUp || (isUp && sinceLast >= CoolDown && Math.Abs(current - used) > Tolerated(Math.Max(used, current)));
    }

    private long Tolerated(long latency) => Tolerance + (latency / Whole * Math.Max(0, MultiplierThousandths - Whole));
}
