using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Serves the API over TLS. The files are read again when they change.</summary>
/// <param name="Certificate">File with the certificate and those above it, in PEM.</param>
/// <param name="Key">File with its key, in PEM.</param>
internal sealed record ApiTls(string Certificate, string Key)
{
    private (DateTime Written, SslStreamCertificateContext Context)? _known;

    /// <summary>Has a port speak TLS.</summary>
    public void Use(ListenOptions listen) => listen.UseHttps(new TlsHandshakeCallbackOptions
    {
        OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13, ServerCertificateContext = Read(),
        }),
    });

    private SslStreamCertificateContext Read()
    {
        DateTime written = File.GetLastWriteTimeUtc(Certificate);
        if (_known is { } known && known.Written == written)
        {
            return known.Context;
        }

        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(Certificate);
            var context = SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(Certificate, Key), chain, offline: true);
            _known = (written, context);
            return context;
        }
        catch (Exception error) when (_known is not null && error is CryptographicException or IOException)
        {
            // Somebody is just replacing the files. The next connection finds both.
            return _known.Value.Context;
        }
    }
}
