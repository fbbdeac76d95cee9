namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A cluster's counters. What a system does not count is NaN.</summary>
/// <param name="Processor">CPU time of all nodes.</param>
/// <param name="Syncs">Disk syncs of all nodes.</param>
/// <param name="Messages">Messages between nodes.</param>
/// <param name="Snapshots">Snapshots of the node that has taken the most.</param>
/// <param name="Applied">Commands that a majority has applied; of a service, the leader.</param>
internal sealed record Usage(TimeSpan Processor, double Syncs, double Messages, double Snapshots, double Applied)
{
    public static Usage operator -(Usage now, Usage before) => new(
        now.Processor - before.Processor, now.Syncs - before.Syncs, now.Messages - before.Messages, now.Snapshots - before.Snapshots, now.Applied - before.Applied);
}
