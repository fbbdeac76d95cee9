using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Makes the way to one voter's fleet port.</summary>
internal static class LinkChannel
{
    // The answer to a bootstrap request holds all users.
    private const int MaxMessageBytes = 64 << 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OneOffTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Opens a channel; nothing is sent yet.</summary>
    /// <param name="voter">Where the voter listens.</param>
    /// <param name="name">The authority's name, by <see cref="LinkAuthority.NameOf"/>.</param>
    /// <param name="own">The client certificate. The caller may dispose it at any time.</param>
    /// <param name="trusts">Judges what the voter shows, for each connection.</param>
    /// <param name="from">The address to call from; <c>null</c> for whichever the system takes.</param>
    /// <param name="isOneOff">Whether the caller does not retry. It then waits longer for a busy voter's handshake.</param>
    public static GrpcChannel Open(
        IPEndPoint voter, string name, X509Certificate2 own, Func<X509Certificate2?, bool> trusts, IPAddress? from = null,
        bool isOneOff = false)
    {
        // A handshake can outlive its call and the channel, and disposing its certificate meanwhile corrupts OpenSSL's memory.
        // The garbage collector frees this copy.
        var certificate = new X509Certificate2(own);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = isOneOff ? OneOffTimeout : Patience,
            KeepAlivePingDelay = Patience,
            KeepAlivePingTimeout = Patience,
            ConnectCallback = async (_, cancellation) =>
            {
                try
                {
                    return await SecureAsync(
                        await ConnectAsync(voter, from, cancellation), SecretServerName.Of(name), certificate, trusts, cancellation);
                }
                catch (IOException)
                {
                    // A voter of version e240c47 closes the connection unless it is asked for the CA's name itself.
                    return await SecureAsync(await ConnectAsync(voter, from, cancellation), name, certificate, trusts, cancellation);
                }
            },
        };

        // The handler does no handshake of its own on a connection that is already secured.
        return GrpcChannel.ForAddress($"https://{name}", new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true, MaxReceiveMessageSize = MaxMessageBytes });
    }

    /// <summary>Completes a handshake, in which the other end proves that it holds its certificate's key, and sends nothing.</summary>
    public static async Task HandshakeAsync(
        IPEndPoint server, IPAddress? from, string name, X509Certificate2 own, Func<X509Certificate2?, bool> trusts,
        CancellationToken cancellationToken)
    {
        Stream connection = await ConnectAsync(server, from, cancellationToken);
        await using Stream secured = await SecureAsync(connection, SecretServerName.Of(name), own, trusts, cancellationToken);
    }

    private static async Task<Stream> SecureAsync(
        Stream connection, string serverName, X509Certificate2 own, Func<X509Certificate2?, bool> trusts, CancellationToken cancellationToken)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            EnabledSslProtocols = SslProtocols.Tls13,
            ClientCertificates = [own],
            LocalCertificateSelectionCallback = (_, _, _, _, _) => own,
            RemoteCertificateValidationCallback = (_, shown, _, _) => trusts(shown as X509Certificate2),
        };
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(options, cancellationToken);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private static async ValueTask<Stream> ConnectAsync(IPEndPoint voter, IPAddress? from, CancellationToken cancellationToken)
    {
        var socket = new Socket(voter.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (from is not null)
            {
                socket.Bind(new IPEndPoint(from, 0));
            }

            await socket.ConnectAsync(voter, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
