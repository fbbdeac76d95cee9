using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>A certificate that the fleet should have.</summary>
/// <param name="Secret">The secret that holds it.</param>
/// <param name="Domains">Its name. Only a shared certificate has more than one.</param>
/// <param name="IsShared">Whether it is the one certificate for all names, which a fleet keeps until its upgrade is finished.</param>
internal sealed record WantedCertificate(string Secret, string[] Domains, bool IsShared = false)
{
    /// <summary>Identifies it in the record of renewals.</summary>
    public string Name => Domains[0];

    /// <summary>Whether it is for the admin name, which only voters serve.</summary>
    public bool IsAdmin => Secret == SecretNames.AdminTls;

    /// <summary>Each name and its wildcard. Let's Encrypt refuses an order with a name that one of its wildcards covers.</summary>
    public string[] NamesWithWildcards =>
        [
            .. Domains.SelectMany(name =>
                DomainCertificates.Matches(Domains.Select(domain => $"*.{domain}"), name) ? [$"*.{name}"] : (string[])[name, $"*.{name}"]
            ),
        ];

    /// <summary>Whether a certificate is this one, whatever its age. One that also shows an unrelated name is not.</summary>
    public bool IsMetBy(IssuedCertificate certificate) =>
        IsAdmin ? certificate.Covers(Name)
        : IsShared ? Domains.Append($"*.{Name}").All(certificate.Covers)
        : NamesWithWildcards.All(certificate.Names.Contains)
            && certificate.Names.All(name => DomainCertificates.Matches(NamesWithWildcards, name));
}
