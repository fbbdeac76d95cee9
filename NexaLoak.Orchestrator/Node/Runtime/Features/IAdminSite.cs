using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The part of a voter's site that answers for the admin name. Thread-safe.</summary>
internal interface IAdminSite
{
    /// <summary>The port of the admin URL.</summary>
    /// <exception cref="OperatorException">The site cannot serve this name, or exit nodes could impersonate it.</exception>
    int RequirePort(FleetData fleet, string name);

    /// <summary>The ports that serve the admin name under a VPN config. The admin URL has the first.</summary>
    IReadOnlyList<int> PortsIn(string config);
}
