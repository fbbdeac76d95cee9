using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>The cluster's authority, as both ends of a link go by it. Immutable.</summary>
internal sealed class LinkAuthority
{
    private const string OperatorName = "operator";
    private const int NameDigits = 32;

    private readonly X509Certificate2Collection _certificates;

    /// <param name="certificates">The authority's certificate; several while one takes the place of another.</param>
    public LinkAuthority(X509Certificate2Collection certificates)
    {
        _certificates = certificates;
        Names = [.. certificates.Select(certificate => NameOf(HashOf(certificate)))];
    }

    /// <summary>
    /// A name for each certificate, which nobody can guess without the CA. <see cref="SecretServerName"/> and the TXT record derive from it.
    /// </summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Reads the file that a server keeps.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static LinkAuthority Read(string file)
    {
        try
        {
            return Parse(File.ReadAllText(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new OperatorException($"{file} can't be used: {error.Message} Put the cluster's CA certificate there.", error);
        }
    }

    /// <summary>Reads certificates in PEM.</summary>
    /// <exception cref="CryptographicException">There is none, or one is malformed.</exception>
    public static LinkAuthority Parse(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates.Count > 0
            ? new LinkAuthority(certificates)
            : throw new CryptographicException("The file contains no certificate.");
    }

    /// <summary>SHA-256 of an authority's public key, as join tokens carry it.</summary>
    public static byte[] HashOf(X509Certificate2 authority) => SHA256.HashData(authority.PublicKey.ExportSubjectPublicKeyInfo());

    /// <summary>The name to ask for, by the authority's hash.</summary>
    public static string NameOf(ReadOnlySpan<byte> hash) => $"n{Convert.ToHexStringLower(hash)[..NameDigits]}";

    /// <summary>The certificates in PEM.</summary>
    public string Pem => string.Join('\n', _certificates.Select(certificate => certificate.ExportCertificatePem())) + "\n";

    /// <summary>The authority with the hash of a join token, without any other; <c>null</c> when it is not there.</summary>
    public LinkAuthority? Only(byte[] hash)
    {
        X509Certificate2? named = _certificates.FirstOrDefault(certificate => HashOf(certificate).AsSpan().SequenceEqual(hash));
        return named is null ? null : new LinkAuthority([named]);
    }

    /// <summary>Whether a certificate is that of a member that nobody has locked out.</summary>
    public bool IsMember(X509Certificate2? certificate, string revocations) =>
        certificate is not null
        && IsIssued(certificate, X509VerificationFlags.IgnoreNotTimeValid)
        && NodeIdentity.TryRead(certificate, out _)
        && !RevokedCertificates.Parse(revocations, _certificates).Contains(certificate);

    /// <summary>Whether the holder of a certificate holds the authority's key, and has made the certificate to show that.</summary>
    public bool IsOperator(X509Certificate2? certificate) =>
        certificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == OperatorName
        && IsIssued(certificate, X509VerificationFlags.NoFlag);

    /// <summary>Makes the certificate by which voters recognise the holder of the authority's key.</summary>
    public static X509Certificate2 IssueOperator(ClusterCertificateAuthority authority, TimeSpan validity)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={OperatorName}", key, HashAlgorithmName.SHA256);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 issued = request.Create(authority.Certificate, now - validity, now + validity, RandomNumberGenerator.GetBytes(sizeof(ulong)));
        return issued.CopyWithPrivateKey(key);
    }

    private bool IsIssued(X509Certificate2 certificate, X509VerificationFlags flags)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.VerificationFlags = flags;
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.CustomTrustStore.AddRange(_certificates);
        return chain.Build(certificate);
    }
}
