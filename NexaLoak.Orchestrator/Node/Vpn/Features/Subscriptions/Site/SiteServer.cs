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
using NexaLoak.Orchestrator.Xray.Server;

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
        kestrel.AllowAlternateSchemes = true;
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
            TlsHandshakeCallbackOptions tls = Tls(settings.CertificateFiles(), kestrel.ApplicationServices.GetRequiredService<AdminSite>());
            Func<ConnectionDelegate, ConnectionDelegate>? split = settings.Shared is { } shared
                ? Split(shared, kestrel.ApplicationServices)
                : null;
            kestrel.ListenUnixSocket(settings.TlsSocket, listen => Use(listen, tls, isProxied: true, split));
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

        kestrel.ListenUnixSocket(settings.HttpSocket, listen => Use(listen, tls: null, isProxied: true, DetectHttp2));
    }

    // The fleet's names go on to the site, and everything else to the third party.
    private static Func<ConnectionDelegate, ConnectionDelegate> Split(SharedPort shared, IServiceProvider services)
    {
        AdminSite admin = services.GetRequiredService<AdminSite>();
        var relay = new TargetRelay(shared, TimeProvider.System, services.GetRequiredService<ILogger<TargetRelay>>());
        return next =>
            async connection =>
            {
                bool isFromHere =
                    connection is { RemoteEndPoint: IPEndPoint source, LocalEndPoint: IPEndPoint target }
                    && source.Address.Equals(target.Address);
                string? name = await PeekAsync(connection.Transport.Input, ClientHello.MaxBytes, head =>
                    ClientHello.ServerName(head) ?? (head.Length == ClientHello.MaxBytes ? "" : null)
                );
                if (name is not null)
                {
                    bool isOwn = (isFromHere || !shared.IsHidden) && (shared.Has(name) || admin.Find(name) is not null);
                    await (isOwn ? next(connection) : relay.RelayAsync(connection.Transport));
                }
            };
    }

    private static ConnectionDelegate DetectHttp2(ConnectionDelegate next) =>
        async connection =>
        {
            int length = EngineHttp2.Preface.Length;
            if (await PeekAsync(connection.Transport.Input, length, head => head.Length == length ? head : null) is { } start)
            {
                if (EngineHttp2.Preface.SequenceEqual(start))
                {
                    EngineHttp2.Select(connection);
                }

                await next(connection);
            }
        };

    // Session tickets work only while all connections to a name share one certificate context.
    private static TlsHandshakeCallbackOptions Tls(string[] files, AdminSite admin)
    {
        (string[] Names, SslStreamCertificateContext Context)[] certificates =
        [
            .. files.Select(File.ReadAllText).Select(pem => (DomainCertificates.NamesOf(pem), ContextOf(pem))),
        ];
        return new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = handshake =>
                ValueTask.FromResult(
                    new SslServerAuthenticationOptions
                    {
                        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                        ServerCertificateContext = Choose(handshake.ClientHelloInfo.ServerName ?? ""),
                    }
                ),
        };

        SslStreamCertificateContext Choose(string name) =>
            admin.Find(name)?.Tls
            ?? certificates.FirstOrDefault(one => DomainCertificates.Matches(one.Names, name), certificates[0]).Context;
    }

    private void Use(
        ListenOptions listen,
        TlsHandshakeCallbackOptions? tls,
        bool isProxied,
        Func<ConnectionDelegate, ConnectionDelegate>? inspect = null
    )
    {
        listen.Use(next => connection => AcceptAsync(connection, isProxied, next));
        if (inspect is not null)
        {
            listen.Use(inspect);
        }

        if (tls is not null)
        {
            listen.UseHttps(tls);
        }

        listen.Use(next => connection => ServeAsync(connection, next));
    }

    private async Task AcceptAsync(ConnectionContext connection, bool isProxied, ConnectionDelegate next)
    {
        if ((isProxied ? await ReadVisitorAsync(connection) : connection.RemoteEndPoint) is not IPEndPoint visitor)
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
    private static async Task<IPEndPoint?> ReadVisitorAsync(ConnectionContext connection)
    {
        PipeReader input = connection.Transport.Input;
        if (await PeekAsync(input, VisitorLine.Longest, head => VisitorLine.Read(head), line => line.Bytes.Length) is not { } told)
        {
            return null;
        }

        connection.LocalEndPoint = told.Target;
        return told.Source ?? new IPEndPoint(IPAddress.Any, 0);
    }

    /// <summary>Waits until the first bytes can be parsed. They stay unread, except for the <paramref name="consumed"/> ones.</summary>
    /// <returns><c>null</c> if the connection ends or stays silent first, or if <paramref name="maxBytes"/> are not enough.</returns>
    private static async Task<T?> PeekAsync<T>(PipeReader input, int maxBytes, Func<byte[], T?> parse, Func<T, int>? consumed = null)
        where T : class
    {
        using var timeout = new CancellationTokenSource(HandshakeTimeout);
        try
        {
            while (true)
            {
                ReadResult read = await input.ReadAsync(timeout.Token);
                ReadOnlySequence<byte> head = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, maxBytes));
                if (parse(head.ToArray()) is { } parsed)
                {
                    input.AdvanceTo(head.GetPosition(consumed?.Invoke(parsed) ?? 0));
                    return parsed;
                }

                bool isLast = read.IsCompleted || head.Length == maxBytes;
                input.AdvanceTo(head.Start, head.End);
                if (isLast)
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
