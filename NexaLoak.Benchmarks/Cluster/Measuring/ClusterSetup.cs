namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>How a cluster is started.</summary>
/// <param name="Folder">An empty folder for its files.</param>
/// <param name="Row">What will be measured.</param>
/// <param name="ElectionTimeout">The shortest; the longest is twice that.</param>
internal sealed record ClusterSetup(string Folder, Row Row, TimeSpan ElectionTimeout);
