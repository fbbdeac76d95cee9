using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Lists the certificates that a feature presents, so that the status reports their expiry. Thread-safe.</summary>
internal interface ICertificateSource
{
    /// <summary>Those that this node can read. It may read files.</summary>
    IEnumerable<ServedCertificate> List(FleetData fleet);
}
