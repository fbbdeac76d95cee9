using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Security;

/// <summary>
/// Authenticates this node and its peers with mutual TLS 1.3, trusting only the cluster's own CA. Credentials from files are reloaded when
/// the files change: new connections use the new credentials, and existing connections stay open unless the peer's certificate was revoked.
/// Thread-safe until it is disposed.
/// </summary>
public sealed class PeerAuthentication : IDisposable
{
    // Whoever makes a connection looks at the files too; this is for connections that stand and must not, and for the log, so that a mistake shows while the
    // one who made it is still there.
    private static readonly TimeSpan _lookInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _expiryNotice = TimeSpan.FromDays(30);
    private static readonly TimeSpan _expiryReminder = TimeSpan.FromDays(1);

    // Of a certificate that is issued for a short time, the last third counts as late.
    private const int NoticeShare = 3;

    private readonly CredentialFiles? _files;
    private readonly RevocationFile? _revocations;
    private readonly PeerConnections _connections = new();
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly ITimer? _watch;
    private readonly Lock _gate = new();
    private volatile Credentials _credentials;
    private DateTimeOffset? _reminded;
    private bool _disposed;

    /// <summary>Creates an instance that owns a certificate and the trusted CA certificates, and disposes them with itself.</summary>
    /// <param name="certificate">This node's certificate.</param>
    /// <param name="authorities">The cluster's CA certificate; more than one during a CA rotation.</param>
    /// <exception cref="CertificateException">
    /// There is no CA, a CA belongs to another cluster, or peers would reject the node's certificate because it has expired or has another
    /// issuer.
    /// </exception>
    public PeerAuthentication(NodeCertificate certificate, X509Certificate2Collection authorities)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentNullException.ThrowIfNull(authorities);
        _credentials = new Credentials(certificate, authorities);
        _logger = NullLogger.Instance;
        _time = TimeProvider.System;
    }

    private PeerAuthentication(CredentialFiles files, RevocationFile? revocations, ILogger logger, TimeProvider time)
    {
        _files = files;
        _revocations = revocations;
        _logger = logger;
        _time = time;
        _credentials = files.ReadIfChanged()!;
        if (revocations is not null)
        {
            _connections.Revoke(revocations.Read(_credentials.Authorities));
        }

        Look();
        _watch = time.CreateTimer(static self => ((PeerAuthentication)self!).Look(), this, _lookInterval, _lookInterval);
    }

    /// <summary>This node's identity, from its certificate.</summary>
    public NodeIdentity Identity => _credentials.Identity;

    /// <summary>
    /// Decides which callers are shown this node's certificate; <c>null</c> shows it to all. Set it before the node starts.
    /// </summary>
    public ITlsGate? Gate { get; set; }

    /// <summary>When this node's certificate expires. Replace the certificate before then.</summary>
    public DateTimeOffset ExpiresAt => _credentials.ExpiresAt;

    /// <summary>
    /// Loads the node's certificate, its key and the trusted CA certificates from PEM files. The files are checked for changes before each
    /// new connection and every ten seconds. If they are unusable, for example during a partial update, the previous credentials remain in
    /// use.
    /// </summary>
    /// <param name="certificatePath">The node's certificate.</param>
    /// <param name="keyPath">The certificate's private key.</param>
    /// <param name="authorityPath">The cluster's CA certificate; several during a CA rotation.</param>
    /// <param name="logger">Logs changes, unusable files and, once a day, a certificate that expires soon.</param>
    /// <param name="time">The clock for file checks and expiry warnings.</param>
    /// <exception cref="CertificateException">
    /// A file is missing, malformed or unusable. The message names the file and the reason.
    /// </exception>
    public static PeerAuthentication Load(
        string certificatePath, string keyPath, string authorityPath, ILogger? logger = null, TimeProvider? time = null)
        => Load(certificatePath, keyPath, authorityPath, logger, time, revokedPath: null);

    /// <summary>
    /// Loads the node's certificate, its key, the trusted CA certificates and the revocation lists
    /// (<see cref="RevokedCertificates.Parse"/>) from PEM files. The files are checked for changes before each new connection and every ten
    /// seconds; unusable changes leave the previous credentials in use. Nodes with a revoked certificate are rejected, and their
    /// connections are closed within ten seconds of the change.
    /// </summary>
    /// <param name="certificatePath">The node's certificate.</param>
    /// <param name="keyPath">The certificate's private key.</param>
    /// <param name="authorityPath">The cluster's CA certificate; several during a CA rotation.</param>
    /// <param name="logger">Logs changes, unusable files and, once a day, a certificate that expires soon.</param>
    /// <param name="time">The clock for file checks and expiry warnings.</param>
    /// <param name="revokedPath">
    /// The CAs' revocation lists. Nothing is revoked if the file is missing or this is <c>null</c>. A partly written file lifts no
    /// revocation: a certificate that is no longer listed stays revoked until the file has been unchanged for ten seconds.
    /// </param>
    /// <exception cref="CertificateException">
    /// A file is missing, malformed or unusable. The message names the file and the reason.
    /// </exception>
    public static PeerAuthentication Load(
        string certificatePath, string keyPath, string authorityPath, ILogger? logger, TimeProvider? time, string? revokedPath)
        => Load(new CredentialFiles(certificatePath, keyPath, authorityPath), logger, time, revokedPath);

    internal static PeerAuthentication Load(CredentialFiles files, ILogger? logger, TimeProvider? time, string? revokedPath)
    {
        logger ??= NullLogger.Instance;
        time ??= TimeProvider.System;
        return new PeerAuthentication(files, revokedPath is null ? null : new RevocationFile(revokedPath, logger, time), logger, time);
    }

    /// <summary>
    /// Creates TLS client options for connecting to one node of the cluster, regardless of its host name. They hold the current
    /// credentials, so create new options for each connection to pick up file changes. New connections to a node are rejected once its
    /// certificate is revoked; the client must close existing connections itself.
    /// </summary>
    /// <param name="expected">The node that must answer.</param>
    /// <param name="refused">Called with the reason when the peer is rejected, before the handshake fails.</param>
    public SslClientAuthenticationOptions CreateClientOptions(NodeId expected, Action<string>? refused = null)
        => Refresh().CreateClientOptions(expected, _connections.RefusalOf, refused);

    /// <summary>Prepares a connection that is closed when the peer's certificate is revoked. Dispose it when the connection ends.</summary>
    /// <param name="end">Closes it, and is given the reason; see <see cref="PeerConnection"/>.</param>
    internal PeerConnection Prepare(Action<string> end) => new(_connections, end);

    /// <summary>Settings for one connection of a TLS client that talks to one node of the cluster.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="expected">The node that must answer.</param>
    /// <param name="refused">Called with the reason when the other side is refused, before the handshake fails.</param>
    internal SslClientAuthenticationOptions CreateClientOptions(PeerConnection connection, NodeId expected, Action<string> refused)
        => Refresh().CreateClientOptions(expected, connection.Admit, refused);

    /// <summary>Settings for one connection of a TLS server that talks to nodes of the cluster only.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="accepted">Called with the identity in a valid certificate, before the peer proves that it has the key.</param>
    /// <param name="refused">Called with the reason when the other side is refused, before the handshake fails.</param>
    internal SslServerAuthenticationOptions CreateServerOptions(PeerConnection connection, Action<NodeIdentity> accepted, Action<string> refused)
        => Refresh().CreateServerOptions(connection.Admit, accepted, refused);

    /// <inheritdoc/>
    public void Dispose()
    {
        _watch?.Dispose();
        lock (_gate)
        {
            _disposed = true;
            _credentials.Dispose();
        }
    }

    private void Look()
    {
        Credentials credentials = Refresh();
        lock (_gate)
        {
            // Disposing the timer does not stop a callback that is already queued or running.
            if (!_disposed)
            {
                RemindOfExpiry(credentials);
            }
        }
    }

    /// <summary>Returns the credentials in the files if they are usable, otherwise the previous ones.</summary>
    private Credentials Refresh()
    {
        if (_files is null)
        {
            return _credentials;
        }

        lock (_gate)
        {
            if (!_disposed && ReadIfChanged(_files) is { } changed)
            {
                // Those of before are not disposed: handshakes may be at work with them. The garbage collector frees them.
                _credentials = changed;
                _reminded = null;
                _logger.CredentialsChanged(_files.Certificate, changed.ExpiresAt);
            }

            if (!_disposed && _revocations is not null)
            {
                ReadRevoked(_revocations);
            }

            return _credentials;
        }
    }

    private void ReadRevoked(RevocationFile revocations)
    {
        try
        {
            _connections.Revoke(revocations.Read(_credentials.Authorities));
        }
        catch (CertificateException e)
        {
            _logger.RevocationsUnusable(e.Message);
        }
    }

    private Credentials? ReadIfChanged(CredentialFiles files)
    {
        try
        {
            Credentials? read = files.ReadIfChanged();
            if (read is null || read.Identity == Identity)
            {
                return read;
            }

            read.Dispose();
            throw new CertificateException($"{files.Certificate} is the certificate of {read.Identity}, but this node is {Identity}.");
        }
        catch (CertificateException e)
        {
            _logger.CredentialsUnusable(e.Message);
            return null;
        }
    }

    private void RemindOfExpiry(Credentials credentials)
    {
        DateTimeOffset now = _time.GetUtcNow();
        TimeSpan late = (credentials.ExpiresAt - credentials.ValidFrom) / NoticeShare;
        bool isLate = credentials.ExpiresAt - now < (late < _expiryNotice ? late : _expiryNotice);
        if (!isLate || _files!.IgnoreExpiry || now - _reminded < _expiryReminder)
        {
            return;
        }

        _reminded = now;
        if (credentials.ExpiresAt > now)
        {
            _logger.CertificateExpires(_files.Certificate, credentials.ExpiresAt);
        }
        else
        {
            _logger.CertificateExpired(_files.Certificate, credentials.ExpiresAt);
        }
    }
}
