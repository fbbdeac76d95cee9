using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Decides which certificates the fleet orders, and which it keeps.</summary>
internal static class CertificatePlanner
{
    /// <summary>One certificate for each name, the main one first. A country or CDN name needs none if a wildcard covers it.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="configured">This node's configured name.</param>
    public static WantedCertificate[] Plan(FleetData fleet, string configured)
    {
        List<string> domains = [.. fleet.CommonNames.Prepend(fleet.MainName(configured)).Distinct()];
        foreach (string name in fleet.Names.Served.Remove(fleet.Names.Admin).Except(domains).OrderBy(name => name.Length))
        {
            if (!DomainCertificates.Matches(domains.Select(domain => $"*.{domain}"), name))
            {
                domains.Add(name);
            }
        }

        IEnumerable<WantedCertificate> forUsers = DomainHealth.HasSeparateCertificates(fleet)
            ? domains.Select(name => new WantedCertificate(SecretNames.DomainTls, [name]))
            : [new WantedCertificate(SecretNames.DomainTls, [.. domains], IsShared: true)];
        return fleet.Names.Admin is { Length: > 0 } admin ? [.. forUsers, new(SecretNames.AdminTls, [admin])] : [.. forUsers];
    }

    /// <summary>
    /// The certificates that servers need: the newest for each name, and any other that is the only one for a name. So a shared certificate
    /// stays until its last name has its own, and that of a retired name stays until the servers no longer accept the name.
    /// </summary>
    public static IssuedCertificate[] Keep(FleetData fleet, string configured, IReadOnlyList<IssuedCertificate> newestFirst)
    {
        WantedCertificate[] wanted = [.. Plan(fleet, configured).Where(one => !one.IsAdmin)];
        List<IssuedCertificate> kept = [.. wanted.SelectMany(one => newestFirst.Where(one.IsMetBy).Take(1))];
        string[] needed =
        [
            .. wanted.SelectMany(one => one.NamesWithWildcards),
            .. fleet.Names.Served.Remove(fleet.Names.Admin),
            .. fleet.Vpn.Names,
            .. fleet.VpnRollout is { IsActive: true, Document: { } candidate } ? candidate.Names : [],
            .. fleet.LatestDocument.Names,
        ];
        foreach (string name in needed.Where(name => !kept.Exists(certificate => certificate.Covers(name))))
        {
            kept.AddRange(newestFirst.Where(certificate => certificate.Covers(name)).Take(1));
        }

        return [.. kept];
    }
}
