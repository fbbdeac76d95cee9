using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Tells how this server's VPN service fares, to whoever words it for people. Thread-safe.</summary>
internal interface IVpnReporter
{
    /// <summary>The newest report.</summary>
    VpnReport Report { get; }
}
