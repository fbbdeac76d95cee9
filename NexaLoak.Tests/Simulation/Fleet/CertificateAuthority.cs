using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Tests.Orchestrator.Certificates;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Issues certificates after a DNS challenge. Those that the operator brings outlast every run.</summary>
internal sealed class CertificateAuthority(World world) : ICertificateAuthority
{
    public static string Account { get; } = CertificateAccount.Create(new Uri("https://authority.invalid/"), "").ToString();

    public static string ClusterCertificate { get; } = IssueWithKey(["authority.invalid"]);

    public static string IssueWithKey(IReadOnlyList<string> names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return $"{Issue(names, key, World.StartUnixMs, days: 7_000)}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public async Task<string> IssueAsync(
        CertificateOrder order,
        Func<string, IReadOnlyCollection<string>, Task> prove,
        CancellationToken cancellationToken
    )
    {
        if (world.Faults.Has(FaultKind.AuthorityOutage))
        {
            throw new CertificateAuthorityException("The CA does not answer.") { IsTransient = true };
        }

        StrictAuthority.Check(order);
        string[] domains = [.. order.Names.Select(name => name.TrimStart('*', '.')).Distinct()];
        if (domains.Length > 1 && DomainHealth.HasSeparateCertificates(world.Fleet))
        {
            throw new InvalidOperationException($"One order links the names {string.Join(" and ", domains)}.");
        }

        world.Change();
        foreach (string domain in domains)
        {
            await prove($"_acme-challenge.{domain}", ["proof"]);
        }

        world.Note($"the fleet gets a certificate for {string.Join(" and ", domains)}");
        return Issue(order.Names, order.Key, world.UnixMs, world.Scenario.CertificateDays);
    }

    public Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken) =>
        Task.FromResult<RenewalWindow?>(null);

    private static string Issue(IReadOnlyList<string> names, ECDsa key, long unixMs, int days)
    {
        var request = new CertificateRequest("CN=simulated", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        names.ToList().ForEach(alternatives.AddDnsName);
        request.CertificateExtensions.Add(alternatives.Build());
        var start = DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
        using X509Certificate2 certificate = request.CreateSelfSigned(start.AddHours(-1), start.AddDays(days));
        return certificate.ExportCertificatePem();
    }
}
