using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Security;

/// <summary>
/// A node's certificate and key, and the trusted CA certificates, validated against each other. Immutable, and thread-safe until it is
/// disposed.
/// </summary>
internal sealed class Credentials : IDisposable
{
    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    private readonly NodeCertificate _certificate;
    private readonly X509Certificate2Collection _authorities;
    private readonly SslStreamCertificateContext _context;
    private readonly X509Certificate2? _storedCopy;
    private readonly bool _ignoreExpiry;

    /// <summary>Takes ownership of a certificate and the trusted CA certificates.</summary>
    /// <param name="certificate">This node's certificate.</param>
    /// <param name="authorities">At least one CA certificate, all of this cluster.</param>
    /// <param name="ignoreExpiry">Whether to ignore the certificates' validity periods.</param>
    /// <exception cref="CertificateException">
    /// There is no CA, a CA belongs to another cluster, or peers would reject the node's certificate because it has expired or has another
    /// issuer.
    /// </exception>
    public Credentials(NodeCertificate certificate, X509Certificate2Collection authorities, bool ignoreExpiry = false)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentNullException.ThrowIfNull(authorities);
        _certificate = certificate;
        _authorities = authorities;
        _ignoreExpiry = ignoreExpiry;
        RequireAuthoritiesOf(Identity.ClusterId);
        RequireOwnCertificateInOrder();
        _storedCopy = OperatingSystem.IsWindows() ? TlsPlatform.WithStoredKey(certificate.Certificate) : null;
        _context = SslStreamCertificateContext.Create(_storedCopy ?? certificate.Certificate, additionalCertificates: null, offline: true);
    }

    /// <summary>This node's identity.</summary>
    public NodeIdentity Identity => _certificate.Identity;

    /// <summary>The authorities to trust.</summary>
    public X509Certificate2Collection Authorities => _authorities;

    /// <summary>The start of the certificate's validity period.</summary>
    public DateTimeOffset ValidFrom => _certificate.Certificate.NotBefore;

    /// <summary>When the node's certificate expires.</summary>
    public DateTimeOffset ExpiresAt => _certificate.Certificate.NotAfter;

    /// <summary>Settings for a TLS client that talks to one node of the cluster, whatever its host name is.</summary>
    /// <param name="expected">The node that must answer.</param>
    /// <param name="admit">The final check of an otherwise valid certificate. Returns the reason for a rejection, or <c>null</c>.</param>
    /// <param name="refused">Called with the reason when the other side is refused, before the handshake fails.</param>
    public SslClientAuthenticationOptions CreateClientOptions(NodeId expected, Func<X509Certificate2, string?> admit, Action<string>? refused)
        => new()
        {
            EnabledSslProtocols = TlsPlatform.Protocols,
            ClientCertificateContext = _context,
            CertificateChainPolicy = CreateChainPolicy(ServerAuthenticationOid),
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            // A resumed session would not be checked again.
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                (NodeIdentity? peer, string? refusal) = Judge(certificate, chain, errors);
                if (refusal is null && peer!.NodeId != expected)
                {
                    refusal = $"its certificate is that of node {peer.NodeId}, not of node {expected}";
                }

                return Report(refusal ?? admit((X509Certificate2)certificate!), refused);
            },
        };

    /// <summary>Settings for a TLS server that talks to nodes of the cluster only.</summary>
    /// <param name="admit">The final check of an otherwise valid certificate. Returns the reason for a rejection, or <c>null</c>.</param>
    /// <param name="accepted">Called with the identity in a valid certificate, before the peer proves that it has the key.</param>
    /// <param name="refused">Called with the reason when the other side is refused, before the handshake fails.</param>
    public SslServerAuthenticationOptions CreateServerOptions(
        Func<X509Certificate2, string?> admit, Action<NodeIdentity> accepted, Action<string> refused)
        => new()
        {
            EnabledSslProtocols = TlsPlatform.Protocols,
            ServerCertificateContext = _context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = CreateChainPolicy(ClientAuthenticationOid),
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                (NodeIdentity? peer, string? refusal) = Judge(certificate, chain, errors);
                refusal ??= admit((X509Certificate2)certificate!);
                if (refusal is null)
                {
                    accepted(peer!);
                }

                return Report(refusal, refused);
            },
        };

    /// <inheritdoc/>
    public void Dispose()
    {
        _storedCopy?.Dispose();
        _certificate.Dispose();
        foreach (X509Certificate2 authority in _authorities)
        {
            authority.Dispose();
        }
    }

    private static bool Report(string? refusal, Action<string>? refused)
    {
        if (refusal is not null)
        {
            refused?.Invoke(refusal);
        }

        return refusal is null;
    }

    private (NodeIdentity? Peer, string? Refusal) Judge(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 shown)
        {
            return (null, "it presented no certificate");
        }

        // Nodes are known by their ids: the host name does not matter.
        if ((errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None)
        {
            return (null, Explain(shown, chain));
        }

        if (!NodeIdentity.TryRead(shown, out NodeIdentity? peer))
        {
            return (null, $"its certificate ({shown.Subject}) names no node");
        }

        return peer.ClusterId == Identity.ClusterId
            ? (peer, null)
            : (null, $"its certificate is that of a node of cluster '{peer.ClusterId}', not '{Identity.ClusterId}'");
    }

    private string Explain(X509Certificate2 certificate, X509Chain? chain)
    {
        X509ChainStatusFlags problems = (chain?.ChainStatus ?? []).Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one.Status);
        const X509ChainStatusFlags Foreign =
            X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.NotSignatureValid;
        if ((problems & Foreign) != 0)
        {
            return $"its certificate ({certificate.Subject}) was not issued by the authority of cluster '{Identity.ClusterId}'";
        }

        return (problems & X509ChainStatusFlags.NotTimeValid) != 0
            ? $"its certificate ({certificate.Subject}) is valid from {certificate.NotBefore.ToUniversalTime():u} to "
                + $"{certificate.NotAfter.ToUniversalTime():u}, so it has expired or is not yet valid"
            : $"its certificate ({certificate.Subject}) is not valid: {problems}";
    }

    private X509ChainPolicy CreateChainPolicy(string usage)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = _ignoreExpiry ? X509VerificationFlags.IgnoreNotTimeValid : X509VerificationFlags.NoFlag,
        };
        policy.CustomTrustStore.AddRange(_authorities);
        policy.ApplicationPolicy.Add(new Oid(usage));
        return policy;
    }

    private void RequireAuthoritiesOf(string clusterId)
    {
        if (_authorities.Count == 0)
        {
            throw new CertificateException("No CA certificate is given to verify other nodes.");
        }

        foreach (X509Certificate2 authority in _authorities)
        {
            string? found = ClusterCertificateAuthority.ReadClusterId(authority);
            if (found != clusterId)
            {
                throw new CertificateException(found is null
                    ? $"{authority.Subject} is not the authority of a cluster."
                    : $"{authority.Subject} is the authority of cluster '{found}'; the node belongs to cluster '{clusterId}'.");
            }
        }
    }

    private void RequireOwnCertificateInOrder()
    {
        using var chain = new X509Chain { ChainPolicy = CreateChainPolicy(ServerAuthenticationOid) };
        if (!chain.Build(_certificate.Certificate))
        {
            throw new CertificateException(
                $"Other nodes would refuse node {Identity.NodeId}, because {Explain(_certificate.Certificate, chain)}. Issue a new one with the cluster's authority.");
        }
    }
}
