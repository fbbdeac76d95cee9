using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>A CA that issues certificates of 160 hours without a challenge, unless the test makes it fail.</summary>
internal sealed class ScriptedAuthority(TimeProvider time) : ICertificateAuthority
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(160);

    public ConcurrentQueue<(DateTimeOffset Time, string? Replaces)> Orders { get; } = new();

    public IReadOnlyList<string> LastOrderedNames { get; private set; } = [];

    /// <summary>What the next orders fail with.</summary>
    public ConcurrentQueue<Exception> Failures { get; } = new();

    public ConcurrentQueue<DateTimeOffset> WindowRequests { get; } = new();

    public Func<RenewalWindow?> Window { get; set; } = () => null;

    public string[] Names { get; set; } = ["vpn.example.com", "*.vpn.example.com"];

    public string Create(DateTimeOffset notBefore)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(Names, names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1, 2, 3]));
        using X509Certificate2 certificate = request.CreateSelfSigned(notBefore, notBefore + Lifetime);
        return certificate.ExportCertificatePem();
    }

    public Task<string> IssueAsync(
        CertificateOrder order,
        Func<string, IReadOnlyCollection<string>, Task> prove,
        CancellationToken cancellationToken
    )
    {
        LastOrderedNames = order.Names;
        Orders.Enqueue((time.GetUtcNow(), order.Replaces));
        return Failures.TryDequeue(out Exception? failure) ? throw failure : Task.FromResult(Create(time.GetUtcNow()));
    }

    public Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken)
    {
        WindowRequests.Enqueue(time.GetUtcNow());
        return Task.FromResult(Window());
    }
}
