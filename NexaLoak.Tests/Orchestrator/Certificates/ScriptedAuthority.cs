using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>A CA that issues certificates of 160 hours without a challenge, unless the test makes it fail.</summary>
internal sealed class ScriptedAuthority(TimeProvider time) : ICertificateAuthority
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(160);

    public ConcurrentQueue<(DateTimeOffset Time, string? Replaces, string Names)> Orders { get; } = new();

    /// <summary>What every order with a name fails with.</summary>
    public ConcurrentDictionary<string, Exception> Refused { get; } = new();

    /// <summary>What the next orders fail with.</summary>
    public ConcurrentQueue<Exception> Failures { get; } = new();

    public ConcurrentQueue<DateTimeOffset> WindowRequests { get; } = new();

    public Func<RenewalWindow?> Window { get; set; } = () => null;

    /// <summary>The names to issue for instead of the ordered ones.</summary>
    public string[]? Names { get; set; }

    /// <summary>The size of an extension that stands in for those of a real certificate.</summary>
    public int PaddingBytes { get; set; }

    public string Create(DateTimeOffset notBefore)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return Create(notBefore, Names ?? ["vpn.example.com", "*.vpn.example.com"], key);
    }

    public string CreateWithKey(DateTimeOffset notBefore, params string[] names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return $"{Create(notBefore, names, key)}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public Task<string> IssueAsync(
        CertificateOrder order,
        Func<string, IReadOnlyCollection<string>, Task> prove,
        CancellationToken cancellationToken
    )
    {
        Orders.Enqueue((time.GetUtcNow(), order.Replaces, string.Join(' ', order.Names)));
        StrictAuthority.Check(order);
        return Failures.TryDequeue(out Exception? failure) || Refused.TryGetValue(order.Names[0], out failure)
            ? throw failure
            : Task.FromResult(Create(time.GetUtcNow(), Names ?? order.Names, order.Key));
    }

    public Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken)
    {
        WindowRequests.Enqueue(time.GetUtcNow());
        return Task.FromResult(Window());
    }

    private string Create(DateTimeOffset notBefore, IEnumerable<string> dnsNames, ECDsa key)
    {
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        dnsNames.ToList().ForEach(names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1, 2, 3]));
        request.CertificateExtensions.Add(new X509Extension("2.999.1", new byte[PaddingBytes + 1], critical: false));
        using X509Certificate2 certificate = request.CreateSelfSigned(notBefore, notBefore + Lifetime);
        return certificate.ExportCertificatePem();
    }
}
