using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Peers;

/// <summary>Sends one HTTP request to a peer's port, on a new connection, with the credentials and headers of an Exchange call.</summary>
internal static class PeerRequest
{
    private const int MaxResponseBytes = 1 << 20;

    /// <summary>Returns the status and the body of the response.</summary>
    /// <exception cref="PeerUnreachableException">The request was not sent.</exception>
    /// <exception cref="OutcomeUnknownException">The request may have arrived, but there is no response.</exception>
    public static async Task<(int Status, byte[] Body)> SendAsync(
        LocalNode self,
        NodeId peer,
        Uri address,
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        string? refusal = null;
        bool isConnected = false;
        using PeerConnection? connection = self.Authentication?.Prepare(reason => refusal = reason);
        using SocketsHttpHandler handler = CreateHandler(self.Options, address);
        handler.PlaintextStreamFilter = (context, _) =>
        {
            isConnected = true;
            return ValueTask.FromResult(context.PlaintextStream);
        };
        if (connection is not null)
        {
            handler.SslOptions = self.Authentication!.CreateClientOptions(connection, peer, reason => refusal = reason);
        }

        using var http = new HttpClient(handler, disposeHandler: false);
        (http.Timeout, http.MaxResponseContentBufferSize) = (Timeout.InfiniteTimeSpan, MaxResponseBytes);

        // The handshake takes its server name from this address. The dialer connects to the real one.
        http.BaseAddress = self.Authentication?.Gate is { } gate ? new UriBuilder(address) { Host = gate.ServerName }.Uri : address;
        (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        foreach (Metadata.Entry header in ExchangeHeaders.Create(self.Identity, peer))
        {
            request.Headers.Add(header.Key, header.Value);
        }

        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return ((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception error)
            when (error is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            string reason = (refusal ?? error.GetBaseException().Message).TrimEnd('.');
            throw isConnected
                ? new OutcomeUnknownException($"Node {peer} did not answer ({reason}). The request may have taken effect.", error)
                : new PeerUnreachableException($"Node {peer} cannot be reached at {address} ({reason}).", error);
        }
    }

    private static SocketsHttpHandler CreateHandler(GrpcTransportOptions options, Uri address)
    {
        var dialer = new PeerDialer(address, NameLookup.ResolveAsync);
        return new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ConnectCallback = async (_, end) => new NetworkStream(await dialer.ConnectAsync(end).ConfigureAwait(false), ownsSocket: true),
            ConnectTimeout = options.ConnectTimeout,
            KeepAlivePingDelay = options.KeepAliveInterval,
            KeepAlivePingTimeout = options.KeepAliveTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        };
    }
}
