using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Lists the certificate of the API's port.</summary>
internal sealed class ApiCertificateSource(ApiTls tls, string server) : ICertificateSource
{
    /// <inheritdoc/>
    public IEnumerable<ServedCertificate> List(FleetData fleet) =>
        CertificateChain.Parse(CertificateChain.ReadFile(tls.Certificate)) is { } chain
            ? [chain.ToServed(CertificateOrigin.Api, $"{server}:{tls.Certificate}")]
            : [];
}
