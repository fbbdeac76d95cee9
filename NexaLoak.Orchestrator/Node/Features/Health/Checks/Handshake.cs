using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>The outcome of connecting to an inbound without the engine's client.</summary>
/// <param name="Failure">Why it failed; <c>null</c> if it succeeded.</param>
/// <param name="Certificate">The certificate; <c>null</c> without TLS.</param>
internal sealed record Handshake(string? Failure, PresentedCertificate? Certificate = null)
{
    /// <summary>For a failure, whether the port accepted the connection.</summary>
    public bool WasAccepted { get; init; }

    /// <summary>For a failure, whether the port answered with a TLS alert or with another protocol.</summary>
    public bool IsRejected { get; init; }

    /// <summary>Connects, and does the TLS handshake if the inbound has one. With REALITY, the target answers it.</summary>
    public static async Task<Handshake> RunAsync(CheckedInbound inbound, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (inbound.IsDatagram)
        {
            return new Handshake(
                Failure: null,
                inbound.ServerName is { } sni ? ConfiguredCertificate.For(sni, inbound.Certificates) : null
            );
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        using var socket = new Socket(inbound.EndPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        string failure = $"port {inbound.EndPoint.Port} accepts no connection";
        bool wasAccepted = false;
        try
        {
            await socket.ConnectAsync(inbound.EndPoint, deadline.Token);
            wasAccepted = true;
            failure = inbound.RealityTarget is { } target
                ? $"no TLS handshake with the REALITY target {target}"
                : $"no TLS handshake on port {inbound.EndPoint.Port}";
            return new Handshake(Failure: null, inbound.ServerName is { } name ? await NegotiateAsync(socket, name, deadline.Token) : null);
        }
        catch (Exception error)
            when (error is SocketException or IOException or AuthenticationException
                || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return new Handshake(failure) { WasAccepted = wasAccepted, IsRejected = error is AuthenticationException };
        }
    }

    /// <summary>Like the engines' clients, which download neither missing intermediates nor revocation lists.</summary>
    public static X509ChainPolicy NewChainPolicy() =>
        new()
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
        };

    private static async Task<PresentedCertificate?> NegotiateAsync(Socket socket, string name, CancellationToken cancellationToken)
    {
        PresentedCertificate? presented = null;
        await using var tls = new SslStream(new NetworkStream(socket));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = name,
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = Record,
            CertificateChainPolicy = NewChainPolicy(),
        };
        await tls.AuthenticateAsClientAsync(options, cancellationToken);
        return presented;

        // Nothing is sent on this connection, and the caller reports what is wrong with the certificate.
        bool Record(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            presented = certificate is not X509Certificate2 leaf
                ? null
                : new PresentedCertificate(
                    leaf.GetCertHashString(HashAlgorithmName.SHA256),
                    leaf.NotBefore,
                    leaf.NotAfter,
                    MatchesName: !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch),
                    IsTrusted: !errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
                );
            return presented is not null;
        }
    }
}
