using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The HTTPS URL with a secret path that leads only to voters. Thread-safe.</summary>
internal interface IAdminUrl
{
    /// <summary>The URL, without a final slash; <c>null</c> if the fleet has none.</summary>
    /// <exception cref="OperatorException">The VPN config no longer lets the site serve it.</exception>
    string? UrlIn(FleetData fleet);
}
