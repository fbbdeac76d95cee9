using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Issues certificates that outlast every run, without a challenge.</summary>
internal sealed class CertificateAuthority : ICertificateAuthority
{
    public static string Account { get; } = CertificateAccount.Create(new Uri("https://authority.invalid/"), "").ToString();

    public static string FirstCertificate { get; } = IssueWithKey([World.FirstDomain, $"*.{World.FirstDomain}"]);

    public static string IssueWithKey(IReadOnlyList<string> names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return $"{Issue(names, key)}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public Task<string> IssueAsync(
        CertificateOrder order,
        Func<string, IReadOnlyCollection<string>, Task> prove,
        CancellationToken cancellationToken
    ) => Task.FromResult(Issue(order.Names, order.Key));

    public Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken) =>
        Task.FromResult<RenewalWindow?>(null);

    private static string Issue(IReadOnlyList<string> names, ECDsa key)
    {
        var request = new CertificateRequest("CN=simulated", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        names.ToList().ForEach(alternatives.AddDnsName);
        request.CertificateExtensions.Add(alternatives.Build());
        var start = DateTimeOffset.FromUnixTimeMilliseconds(World.StartUnixMs);
        using X509Certificate2 certificate = request.CreateSelfSigned(start.AddYears(-1), start.AddYears(20));
        return certificate.ExportCertificatePem();
    }
}
