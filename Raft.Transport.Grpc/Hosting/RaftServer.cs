using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>The transport's own Kestrel server. It shares only logging with the application, so it works in any host.</summary>
internal sealed class RaftServer(
    IServiceProvider application,
    IOptions<RaftHostOptions> options,
    GrpcRaftTransport transport,
    InboundCalls inbound
) : IAsyncDisposable
{
    /// <summary>How long a peer has to close its connection. A frozen peer never does.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(250);

    private ServiceProvider? _services;
    private ExchangeRoutes? _routes;

    /// <summary>Whether peers use the application's server, instead of this one or in addition to it.</summary>
    public bool SharesApplicationServer => options.Value.ListenEndPoint() is null || inbound.UseApplicationServer;

    /// <summary>Starts to listen, unless <see cref="RaftHostOptions.Listen"/> leaves that to the application.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Value.ListenEndPoint() is not { } endPoint)
        {
            return;
        }

        // Only the builder's services are used. A second host would handle signals, and be found by test fixtures and request tracing.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        PeerAuthentication? credentials = RaftBuilderExtensions.Credentials(application, options.Value);
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.ListenRaft(endPoint, credentials);
            });
        builder.Services.AddRoutingCore().AddSingleton(transport).AddSingleton(application.GetRequiredService<ILoggerFactory>());
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(LargeBlocks.Instance);
        _services = builder.Services.BuildServiceProvider();
        RequestDelegate pipeline = new ApplicationBuilder(_services)
            .UseRouting()
            .UseEndpoints(endpoints =>
            {
                _routes = new ExchangeRoutes(endpoints, transport, inbound.Ended);
                _routes.Map();
                application.GetRequiredService<PeerRoutes>().AddServer(endpoints);
            })
            .Build();
        try
        {
            IServer server = _services.GetRequiredService<IServer>();
            await server.StartAsync(new Requests(_services, pipeline), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            StartRefusals.NoteBinding(error, $"{endPoint}", "Raft:Listen or this node's address in Raft:Peers");
            throw;
        }
    }

    /// <summary>Stops the server. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _services, null) is not { } services)
        {
            return;
        }

        // The port closes before the calls end. Peers that reconnect are then refused, which starts a fast failover.
        using var timeout = new CancellationTokenSource(CloseTimeout);
        Task stopped = services.GetRequiredService<IServer>().StopAsync(timeout.Token);
        inbound.End();
        await stopped.ConfigureAwait(false);
        _routes?.Dispose();
        await services.DisposeAsync().ConfigureAwait(false);
    }

    private sealed class Requests(IServiceProvider services, RequestDelegate pipeline) : IHttpApplication<HttpContext>
    {
        private readonly DefaultHttpContextFactory _contexts = new(services);

        public HttpContext CreateContext(IFeatureCollection contextFeatures) => _contexts.Create(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => pipeline(context);

        public void DisposeContext(HttpContext context, Exception? exception) => _contexts.Dispose(context);
    }
}
