using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace Raft.Transport.Grpc.Security;

/// <summary>The PEM file that lists revoked certificates. It may be missing. Not thread-safe.</summary>
internal sealed class RevocationFile(string path, ILogger logger, TimeProvider time)
{
    // Whoever writes a file may empty it first, or delete it: what it named before stays revoked until it has stood without that for so long.
    private static readonly TimeSpan _settling = TimeSpan.FromSeconds(10);

    private string? _seen;
    private X509Certificate2Collection? _authorities;
    private long _seenAt;
    private RevokedCertificates _named = RevokedCertificates.None;
    private RevokedCertificates _inForce = RevokedCertificates.None;

    /// <summary>Reads the file if it has changed since the last call, and logs the result.</summary>
    /// <param name="authorities">The CAs whose lists are trusted.</param>
    /// <returns>The current revocations; the same object as before if nothing has changed.</returns>
    /// <exception cref="CertificateException">
    /// The file cannot be read, or is not in PEM format. Earlier revocations remain, and the exception is not repeated until something
    /// changes.
    /// </exception>
    public RevokedCertificates Read(X509Certificate2Collection authorities)
    {
        (string text, CertificateException? problem) = ReadText();
        if (text == _seen && authorities == _authorities)
        {
            if (time.GetElapsedTime(_seenAt) >= _settling)
            {
                _inForce = _named;
            }

            return _inForce;
        }

        (_seen, _authorities, _seenAt, _named) = (text, authorities, time.GetTimestamp(), _inForce);
        _named = problem is null ? Parse(text, authorities) : throw problem;
        _inForce = _inForce.And(_named);
        return _inForce;
    }

    /// <summary>The file's content, which is empty if it is missing; or why it cannot be read.</summary>
    private (string Text, CertificateException? Problem) ReadText()
    {
        try
        {
            return (PemFile.ReadText(path), null);
        }
        catch (CertificateException e) when (e.InnerException is FileNotFoundException or DirectoryNotFoundException)
        {
            return (string.Empty, null);
        }
        catch (CertificateException e)
        {
            return (e.Message, e);
        }
    }

    private RevokedCertificates Parse(string text, X509Certificate2Collection authorities)
    {
        try
        {
            var named = RevokedCertificates.Parse(text, authorities);
            if (named.Count > 0 || _inForce.Count > 0)
            {
                logger.RevocationsRead(path, named.Count);
            }

            foreach (string line in named.Ignored)
            {
                logger.RevocationIgnored(path, line);
            }

            return named;
        }
        catch (CertificateException e)
        {
            throw new CertificateException($"{path} is not a valid revocation list: {e.Message}", e);
        }
    }
}
