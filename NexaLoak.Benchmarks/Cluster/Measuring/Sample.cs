namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>One measurement. What can't be counted is not a number.</summary>
/// <param name="System">Whose.</param>
/// <param name="Row">What was measured.</param>
/// <param name="Round">In which round.</param>
/// <param name="Rate">Operations a second.</param>
/// <param name="P50">Median of their times in microseconds, or the one time.</param>
/// <param name="P99">What one of a hundred exceeds, in microseconds.</param>
/// <param name="Processor">Microseconds of processor time an operation, of all nodes and the client.</param>
/// <param name="Syncs">Syncs of a disk an operation, of all nodes.</param>
/// <param name="Messages">Messages an operation, of all nodes.</param>
/// <param name="Repeated">Runs before this one that did not count, because the leader was lost.</param>
/// <param name="Beat">Where it was looked for.</param>
internal sealed record Sample(
    string System, Row Row, int Round, double Rate, double P50, double P99, double Processor, double Syncs, double Messages, int Repeated, HostBeat? Beat = null);
