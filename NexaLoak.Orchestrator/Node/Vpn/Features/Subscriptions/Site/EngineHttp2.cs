using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Tells Kestrel that the engine has negotiated HTTP/2 for a connection whose TLS it has removed.</summary>
internal sealed class EngineHttp2 : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    /// <summary>How an HTTP/2 connection begins, and no HTTP/1 request.</summary>
    public static ReadOnlySpan<byte> Preface => "PRI *"u8;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

    /// <inheritdoc/>
    public X509Certificate2? ClientCertificate { get; set; }

    /// <summary>Makes Kestrel serve a connection with HTTP/2.</summary>
    public static void Select(ConnectionContext connection)
    {
        var negotiated = new EngineHttp2();
        connection.Features.Set<ITlsConnectionFeature>(negotiated);
        connection.Features.Set<ITlsApplicationProtocolFeature>(negotiated);
    }

    /// <inheritdoc/>
    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);
}
