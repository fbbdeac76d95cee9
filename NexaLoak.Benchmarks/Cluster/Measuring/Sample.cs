namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>One measurement of one system. What was not measured is NaN.</summary>
/// <param name="System">The system's name.</param>
/// <param name="Row">What was measured.</param>
/// <param name="Round">Counted from 1.</param>
/// <param name="P50">Median latency, or the duration of the event, in microseconds.</param>
/// <param name="Rate">Operations per second.</param>
/// <param name="P99">99th percentile of the latency, in microseconds.</param>
/// <param name="Processor">CPU time of all nodes per operation, or per idle second, in microseconds.</param>
/// <param name="Syncs">Disk syncs of all nodes per operation.</param>
/// <param name="Messages">Messages of all nodes per operation.</param>
/// <param name="Snapshots">Snapshots that one node took.</param>
/// <param name="Repeated">Failed attempts before this one.</param>
internal sealed record Sample(
    string System, Row Row, int Round, double P50, double Rate = double.NaN, double P99 = double.NaN, double Processor = double.NaN,
    double Syncs = double.NaN, double Messages = double.NaN, double Snapshots = double.NaN, int Repeated = 0)
{
    /// <summary>The most resident memory that any node has used, in bytes.</summary>
    public double PeakMemory { get; init; } = double.NaN;

    /// <summary>What the row compares.</summary>
    public double Value => Row switch
    {
        { Kind: RowKind.FixedRate } => P99,
        { Kind: RowKind.PeakMemory } => PeakMemory,
        { IsFootprint: true } => Processor,
        { IsTime: true } => P50,
        _ => Rate,
    };
}
