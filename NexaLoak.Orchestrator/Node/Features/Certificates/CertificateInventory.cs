using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Lists every certificate that this voter serves. Thread-safe.</summary>
internal sealed class CertificateInventory(IDomainCertificate domain, IEnumerable<ICertificateSource> sources) : IStatusSource
{
    // Files change without notice.
    private const long MaxAgeMs = 30_000;

    private readonly Lock _gate = new();
    private (ulong Config, string Domain, long Period) _revision;
    private ServedCertificate[] _all = [];

    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet)
    {
        lock (_gate)
        {
            (ulong, string, long) revision = (fleet.Vpn.Version, domain.Pem, own.NowUnixMs / MaxAgeMs);
            if (revision != _revision)
            {
                IEnumerable<ServedCertificate> ofDomain = revision.Item2 == _revision.Domain ? _all.Where(IsOfDomain) : ReadDomain();
                (_all, _revision) = ([.. ofDomain, .. ReadOthers(fleet)], revision);
            }

            return own with
            {
                Certificates = _all,
            };
        }
    }

    /// <summary>Those that are not the domain's, as they are now.</summary>
    public OtherCertificateResponse[] DescribeOthers(FleetData fleet) =>
        [
            .. ReadOthers(fleet)
                .Select(one => new OtherCertificateResponse(
                    one.Names,
                    Timestamp.Of(one.ExpiresUnixMs),
                    CertificateFindings.DependentsOf(one).Text,
                    one.Origin == CertificateOrigin.Config,
                    one.IsSelfSigned,
                    one.Source.NullIfEmpty()
                )),
        ];

    private static bool IsOfDomain(ServedCertificate certificate) => certificate.Origin == CertificateOrigin.Domain;

    private IEnumerable<ServedCertificate> ReadDomain() =>
        CertificateBundle
            .Split(domain.Pem)
            .Select(pem => CertificateChain.Parse(pem)?.ToServed(CertificateOrigin.Domain))
            .OfType<ServedCertificate>();

    private IEnumerable<ServedCertificate> ReadOthers(FleetData fleet) => sources.SelectMany(source => source.List(fleet));
}
