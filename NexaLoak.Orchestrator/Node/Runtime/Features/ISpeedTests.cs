using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Finds out how fast users are at a server.</summary>
internal interface ISpeedTests
{
    /// <summary>Tries it out.</summary>
    /// <param name="server">The server.</param>
    /// <param name="place">What is fetched through it, and where to something is sent; <c>null</c> for a public place for that.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="OperatorException">It can't be tried.</exception>
    Task<SpeedTest> RunAsync(string server, Uri? place, CancellationToken cancellationToken);
}
