using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// The site's listeners. REALITY starts a TLS handshake here for each connection of a user and never completes it, so handshakes and
/// established connections have separate limits.
/// </summary>
internal sealed class SiteServer
{
    private const int MaxHandshakes = 2_048;
    private const int MaxVisitors = 1_024;
    private const int BufferBytes = 64 << 10;
    private const int MaxBodyBytes = 1 << 20;
    private const int MaxStreams = 32;
    private const int Backlog = 4_096;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(75);

    private readonly ConnectionLimit _handshakes = new(MaxHandshakes);
    private readonly ConnectionLimit _visitors = new(MaxVisitors);

    private SiteServer() { }

    /// <summary>Builds the site. It opens <see cref="SiteSettings.HttpSocket"/> last.</summary>
    public static WebApplication Build(SiteSettings settings, Action<ILoggingBuilder> configureLogging)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        configureLogging(builder.Logging);
        builder.Services.AddSingleton(settings).AddSingleton(TimeProvider.System).AddSingleton<SiteRequests>();
        builder.Services.AddSingleton<AdminSite>().AddSingleton<AdminProxy>();
        builder.Services.Configure<SocketTransportOptions>(sockets =>
            (sockets.MaxReadBufferSize, sockets.Backlog) = (BufferBytes, Backlog)
        );
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => new SiteServer().Listen(kestrel, settings));
        WebApplication app = builder.Build();
        app.Run(app.Services.GetRequiredService<SiteRequests>().AnswerAsync);
        return app;
    }

    /// <summary>Loads a certificate chain with its key.</summary>
    public static SslStreamCertificateContext ContextOf(string pem)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(pem, pem), chain, offline: true);
    }

    private void Listen(KestrelServerOptions kestrel, SiteSettings settings)
    {
        kestrel.AddServerHeader = false;
        kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;
        kestrel.Limits.KeepAliveTimeout = IdleTimeout;
        kestrel.Limits.MaxRequestBodySize = MaxBodyBytes;
        kestrel.Limits.MaxRequestBufferSize = BufferBytes;
        kestrel.Limits.Http2.MaxStreamsPerConnection = MaxStreams;
        kestrel.Limits.Http2.InitialConnectionWindowSize = 2 * BufferBytes;
        kestrel.Limits.Http2.InitialStreamWindowSize = BufferBytes;

        // A killed process leaves its sockets behind.
        File.Delete(settings.TlsSocket);
        File.Delete(settings.HttpSocket);
        if (settings.Certificate.Length > 0)
        {
            TlsHandshakeCallbackOptions tls = Tls(settings.Certificate, kestrel.ApplicationServices.GetRequiredService<AdminSite>());
            kestrel.ListenUnixSocket(settings.TlsSocket, listen => Use(listen, tls, isProxied: true));
            if (settings.Options is { Port: > 0 } own)
            {
                Action<ListenOptions> direct = listen => Use(listen, tls, isProxied: false);
                if (own.Listen.Length > 0)
                {
                    kestrel.Listen(IPAddress.Parse(own.Listen), own.Port, direct);
                }
                else
                {
                    kestrel.ListenAnyIP(own.Port, direct);
                }
            }
        }

        kestrel.ListenUnixSocket(settings.HttpSocket, listen => Use(listen, tls: null, isProxied: true));
    }

    // Session tickets work only while all connections share one certificate context.
    private static TlsHandshakeCallbackOptions Tls(string file, AdminSite admin)
    {
        SslStreamCertificateContext context = ContextOf(File.ReadAllText(file));
        return new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = handshake =>
                ValueTask.FromResult(
                    new SslServerAuthenticationOptions
                    {
                        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                        ServerCertificateContext = admin.Find(handshake.ClientHelloInfo.ServerName)?.Tls ?? context,
                    }
                ),
        };
    }

    private void Use(ListenOptions listen, TlsHandshakeCallbackOptions? tls, bool isProxied)
    {
        listen.Protocols = tls is null ? HttpProtocols.Http1 : HttpProtocols.Http1AndHttp2;
        listen.Use(next => connection => AcceptAsync(connection, isProxied, next));
        if (tls is not null)
        {
            listen.UseHttps(tls);
        }

        listen.Use(next => connection => ServeAsync(connection, next));
    }

    private async Task AcceptAsync(ConnectionContext connection, bool isProxied, ConnectionDelegate next)
    {
        if ((isProxied ? await ReadVisitorAsync(connection.Transport.Input) : connection.RemoteEndPoint) is not IPEndPoint visitor)
        {
            return;
        }

        IPAddress address = visitor.Address.IsIPv4MappedToIPv6 ? visitor.Address.MapToIPv4() : visitor.Address;
        connection.RemoteEndPoint = new IPEndPoint(address, visitor.Port);
        using IDisposable handshake = _handshakes.Admit(address, connection.Abort);
        connection.Items[_handshakes] = handshake;
        await next(connection);
    }

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        ((IDisposable)connection.Items[_handshakes]!).Dispose();
        using (_visitors.Admit(((IPEndPoint)connection.RemoteEndPoint!).Address, connection.Abort))
        {
            await next(connection);
        }
    }

    /// <returns><c>null</c> if the connection ends first.</returns>
    private static async Task<IPEndPoint?> ReadVisitorAsync(PipeReader input)
    {
        using var timeout = new CancellationTokenSource(HandshakeTimeout);
        try
        {
            while (true)
            {
                ReadResult read = await input.ReadAsync(timeout.Token);
                ReadOnlySequence<byte> head = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, VisitorLine.Longest));
                if (VisitorLine.Read(head.ToArray()) is { } line)
                {
                    input.AdvanceTo(head.GetPosition(line.Bytes.Length));
                    return line.Source ?? new IPEndPoint(IPAddress.Any, 0);
                }

                input.AdvanceTo(head.Start, head.End);
                if (read.IsCompleted || head.Length == VisitorLine.Longest)
                {
                    return null;
                }
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
