using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Reads and writes the certificates in the fleet's secrets. Thread-safe.</summary>
internal sealed class CertificateStore(IFleetSecrets secrets, FleetState state, NodeDescription self)
{
    private const string Author = "the fleet";

    // Renewals must still fit when the CA changes its intermediates.
    private const int MaxBytesBeforeNewName = FleetLimits.SecretBytes - (14 << 10);

    private readonly Dictionary<string, (string Text, long SetUnixMs, IssuedCertificate[] Certificates)> _parsed = [];
    private readonly Lock _gate = new();

    /// <summary>The certificates that were set last; empty if there is none that this server can read.</summary>
    public IssuedCertificate[] Read(string secret)
    {
        FleetData fleet = state.View.Fleet;
        string name = RevisionSecrets.Latest(fleet, secret);
        (string text, long setUnixMs) = (secrets.Read(name) ?? "", fleet.Secrets.Secrets.GetValueOrDefault(name)?.SetUnixMs ?? 0);
        lock (_gate)
        {
            if (!_parsed.TryGetValue(secret, out var known) || (known.Text, known.SetUnixMs) != (text, setUnixMs))
            {
                IEnumerable<IssuedCertificate> all = CertificateBundle
                    .Split(text)
                    .Select(IssuedCertificate.Parse)
                    .OfType<IssuedCertificate>();
                DateTimeOffset stored = DateTimeOffset.FromUnixTimeMilliseconds(setUnixMs);
                _parsed[secret] = known = (text, setUnixMs, [.. all.Select(one => one with { StoredAt = stored })]);
            }

            return known.Certificates;
        }
    }

    /// <summary>The stored one that meets the need, whatever its age; <c>null</c> for none.</summary>
    public IssuedCertificate? Find(WantedCertificate wanted) => Array.Find(Read(wanted.Secret), wanted.IsMetBy);

    /// <summary>Whether a compromised server held a certificate's key. Other keys in its secret may be newer.</summary>
    public bool IsExposed(string secret, IssuedCertificate certificate)
    {
        FleetData fleet = state.View.Fleet;
        Credential all = Credential.OfSecret(fleet, RevisionSecrets.Latest(fleet, secret));
        return Leaks.Find(fleet, all.Values.Length > 1 ? all with { Values = [Fingerprints.Of(certificate.PublicKey)] } : all) is not null;
    }

    /// <summary>Refuses a first certificate for a name, before it is ordered, if it might not fit into the secret.</summary>
    /// <exception cref="OperatorException">There is no room.</exception>
    public void RequireRoom(WantedCertificate wanted, IEnumerable<IssuedCertificate> issued)
    {
        if (wanted is { IsAdmin: false, IsShared: false } && Find(wanted) is null && Join(Keep(issued)).Length > MaxBytesBeforeNewName)
        {
            throw new OperatorException(
                $"The fleet has no room for a certificate for {wanted.Name}. Retire an unused name, or move country names directly below "
                    + "the primary name, where they need no certificate of their own."
            );
        }
    }

    /// <summary>Stores new certificates as one change, unless the operator has set the secret since <paramref name="basis"/>.</summary>
    /// <exception cref="OperatorException">The fleet does not take them.</exception>
    public Task AddAsync(FleetData basis, string secret, IReadOnlyList<IssuedCertificate> issued, CancellationToken cancellationToken)
    {
        bool isBundle = secret == SecretNames.DomainTls && DomainHealth.HasSeparateCertificates(basis);
        return secrets.ReplaceAsync(
            basis,
            secret,
            Join(isBundle && Keep(issued) is [_, ..] kept ? kept : issued),
            Author,
            cancellationToken
        );
    }

    /// <summary>Removes the certificates that no name needs any more.</summary>
    /// <exception cref="OperatorException">The fleet does not take the change.</exception>
    public async Task PruneAsync(CancellationToken cancellationToken)
    {
        FleetData basis = state.View.Fleet;
        if (DomainHealth.HasSeparateCertificates(basis) && Keep([]) is [_, ..] kept && kept.Length < Read(SecretNames.DomainTls).Length)
        {
            await secrets.ReplaceAsync(basis, SecretNames.DomainTls, Join(kept), Author, cancellationToken);
        }
    }

    private static string Join(IEnumerable<IssuedCertificate> certificates) =>
        CertificateBundle.Join([.. certificates.Select(one => one.Pem)]);

    private IssuedCertificate[] Keep(IEnumerable<IssuedCertificate> issued) =>
        CertificatePlanner.Keep(state.View.Fleet, self.Domain, [.. issued, .. Read(SecretNames.DomainTls)]);
}
