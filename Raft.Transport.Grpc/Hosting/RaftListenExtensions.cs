using System.Net;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Transport.Grpc.Peers;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Configures Kestrel to accept connections from the nodes of a cluster.</summary>
public static class RaftListenExtensions
{
    // Allows at least 40 MiB per second at a round trip of 50 ms.
    private const int WindowBytes = 4 << 20;

    private static readonly TimeSpan _pingDelay = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Listens for peers with mutual TLS. The address also serves the application's own endpoints to them; see
    /// <see cref="RaftPeerExtensions.GetRaftPeer"/>. The whole server then pings idle HTTP/2 connections after at most ten seconds.
    /// Its HTTP/2 flow-control windows grow to 4 MiB, unless the application has changed one of them.
    /// </summary>
    /// <param name="kestrel">The server.</param>
    /// <param name="endPoint">Where to listen.</param>
    /// <param name="authentication">The node's credentials; <c>null</c> for plaintext, which requires a loopback address.</param>
    /// <exception cref="ArgumentException">Plain text was asked for on an address that is not a loopback one.</exception>
    public static void ListenRaft(this KestrelServerOptions kestrel, IPEndPoint endPoint, PeerAuthentication? authentication)
    {
        ArgumentNullException.ThrowIfNull(kestrel);
        ArgumentNullException.ThrowIfNull(endPoint);
        if (authentication is null && !IPAddress.IsLoopback(endPoint.Address))
        {
            throw new ArgumentException($"{endPoint} is not a loopback address, so it requires a certificate.", nameof(endPoint));
        }

        // Nothing else finds a caller whose machine vanished, because calls may be silent for ever.
        if (kestrel.Limits.Http2.KeepAlivePingDelay > _pingDelay)
        {
            kestrel.Limits.Http2.KeepAlivePingDelay = _pingDelay;
        }

        RaiseDefaultWindows(kestrel.Limits.Http2);
        kestrel.Listen(endPoint, listen =>
        {
            if (authentication is null)
            {
                // Without TLS there is no negotiation: HTTP/1 would be assumed.
                listen.Protocols = HttpProtocols.Http2;
                MarkShared(listen);
            }
            else
            {
                listen.UseRaftTls(authentication);
            }
        });
    }

    /// <summary>
    /// Requires mutual TLS 1.3 on an address. A caller without a valid certificate of the cluster is rejected, and a warning gives its
    /// address and the reason. Unauthenticated connections are limited in number and duration.
    /// </summary>
    public static ListenOptions UseRaftTls(this ListenOptions listen, PeerAuthentication authentication)
    {
        ArgumentNullException.ThrowIfNull(listen);
        ArgumentNullException.ThrowIfNull(authentication);
        ILogger logger = listen.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(RaftListenExtensions).FullName!);
        var arrivals = new Arrivals(authentication, new RefusalLog(logger, TimeProvider.System));

        listen.Protocols = HttpProtocols.Http1AndHttp2;
        MarkShared(listen);
        listen.Use(next => connection => arrivals.AdmitAsync(connection, next));
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = handshake => ValueTask.FromResult(arrivals.Receive(handshake.Connection, handshake.ClientHelloInfo.ServerName)),
        });
        listen.Use(next => connection => arrivals.AcceptAsync(connection, next));
        return listen;
    }

    private static void MarkShared(ListenOptions listen)
        => listen.ApplicationServices?.GetService<InboundCalls>()?.UseApplicationServer = true;

    /// <summary>A window limits the bytes per round trip. Kestrel has no setting for a single port.</summary>
    private static void RaiseDefaultWindows(Http2Limits limits)
    {
        var defaults = new Http2Limits();
        if (limits.InitialStreamWindowSize == defaults.InitialStreamWindowSize
            && limits.InitialConnectionWindowSize == defaults.InitialConnectionWindowSize)
        {
            limits.InitialStreamWindowSize = limits.InitialConnectionWindowSize = WindowBytes;
        }
    }
}
