namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Where the <see cref="QualityReporter"/> gets its counters.</summary>
internal interface ITcpStatistics
{
    /// <summary>As <see cref="TcpTable.ReadStatistics"/>.</summary>
    IReadOnlyList<TcpStatistics> Read(int port);
}
