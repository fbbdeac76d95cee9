using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>
/// The port of a voter for all who don't vote. It takes any certificate, of which only the key counts; what the key may do, the fleet's state says. Nothing else than
/// <see cref="LinkService"/> and <see cref="PackageDownload"/> is to be had here, and those nowhere else.
/// </summary>
internal static class FleetPort
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Listens once the server starts.</summary>
    public static void ListenFleet(this KestrelServerOptions kestrel, IPEndPoint endPoint, PeerAuthentication credentials, PortGate gate) =>
        kestrel.Listen(endPoint, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.Use(next => connection =>
            {
                connection.Features.Set(new FleetConnection());
                return next(connection);
            });
            listen.UseHttps(new TlsHandshakeCallbackOptions
            {
                HandshakeTimeout = HandshakeTimeout,
                OnConnection = handshake => gate.Knows(handshake.ClientHelloInfo.ServerName)
                    ? ValueTask.FromResult(Options(credentials))
                    : handshake.ClientHelloInfo.ServerName == PackageDownload.ServerNameOf(gate)
                    ? ValueTask.FromResult(OptionsForDownload(handshake, credentials))
                    : throw new AuthenticationException("The client did not send the expected TLS server name (SNI)."),
            });
        });

    /// <summary>Keeps the port apart from the node's other ones. Needed between routing and the endpoints.</summary>
    public static void UseFleetPort(this IApplicationBuilder app) => app.Use(static (context, next) =>
    {
        if (context.Features.Get<DownloadConnection>() is not null)
        {
            return context.RequestServices.GetRequiredService<PackageDownload>().ServeAsync(context);
        }

        bool isMeant = context.GetEndpoint()?.Metadata.GetMetadata<FleetPortOnly>() is not null;
        if (isMeant == context.Features.Get<FleetConnection>() is not null)
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    });

    /// <summary>Adds the service.</summary>
    public static void MapLink(this IEndpointRouteBuilder routes) => routes.MapGrpcService<LinkService>().WithMetadata(new FleetPortOnly());

    // The certificate is the one with which the node talks to other members, read again when it changes.
    private static SslServerAuthenticationOptions Options(PeerAuthentication credentials) => new()
    {
        EnabledSslProtocols = SslProtocols.Tls13,
        ServerCertificateContext = credentials.CreateClientOptions(credentials.Identity.NodeId).ClientCertificateContext,
        ClientCertificateRequired = true,
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
    };

    private static SslServerAuthenticationOptions OptionsForDownload(TlsHandshakeCallbackContext handshake, PeerAuthentication credentials)
    {
        handshake.Connection.Features.Set(new DownloadConnection());
        SslServerAuthenticationOptions options = Options(credentials);
        (options.ClientCertificateRequired, options.RemoteCertificateValidationCallback) = (false, null);
        return options;
    }

    private sealed class DownloadConnection;

    private sealed class FleetConnection;

    private sealed class FleetPortOnly;
}
