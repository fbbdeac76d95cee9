using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Tries whether users get to a server's VPN service by a way that is not its own port. Thread-safe.</summary>
internal interface IWayCheck
{
    /// <summary>Tries it once.</summary>
    /// <param name="place">Where the way begins.</param>
    /// <param name="cancellationToken">Ends it.</param>
    Task<bool> GetsThroughAsync(IPEndPoint place, CancellationToken cancellationToken);
}
