using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.OpenApi;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Dashboard;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Consensus;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Builds a voter or an exit node from the runtime and the <see cref="FeatureModules"/>.</summary>
internal static class NodeServices
{
    // A node that lags by less than this part of a snapshot's entries gets them one by one, and no snapshot.
    private const ulong TrailingShare = 10;

    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Builds the node for its current role. Nothing is opened yet.</summary>
    public static WebApplication Build(NodeConfiguration configuration, Standing standing, LogFormat logFormat, TimeProvider? system = null)
    {
        // An empty builder: nothing but the configuration file decides how a node behaves, not even an environment variable.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        bool isVoter = standing.Votes;
        var clock = new FleetClock(system ?? TimeProvider.System);
        var log = new RecentLog(clock);
        NodeLogging.Configure(builder.Logging, logFormat, configuration.LogLevel);
        builder.Logging.AddProvider(log);

        // Raft starts first, because controllers may call it as soon as they start.
        if (isVoter)
        {
            AddRaft(builder.Services, configuration, joins: configuration.Self.IsJoined || standing.HasChanged);
        }

        AddFeatures(builder.Services.AddSingleton(log), configuration, standing, clock);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => Listen(kestrel, configuration, isVoter));
        return builder.Build();
    }

    /// <summary>Registers the runtime and every feature: all of a node but Raft, logging and the listeners.</summary>
    public static void AddFeatures(IServiceCollection services, NodeConfiguration configuration, Standing standing, FleetClock clock)
    {
        var node = new NodeBuilder(configuration, standing.Votes);
        AddRuntime(services.AddSingleton(standing).AddFleetClock(clock), configuration, node.IsVoter);
        foreach (IFeatureModule module in FeatureModules.All)
        {
            module.AddServices(node);
            services.AddSingleton<IStatusSource>(module);
        }

        node.ApplyTo(services);
    }

    /// <summary>Where the node keeps its log, and how it tells it from another node's.</summary>
    public static FasterStorageOptions Storage(NodeConfiguration configuration) => new()
    {
        Directory = Path.Combine(configuration.DataDirectory, Standing.LogDirectory),
        Identity = $"{configuration.Cluster}/{configuration.Self.Name}",
    };

    /// <summary>The path of the socket that serves the observers' page.</summary>
    public static string PageSocketOf(NodeConfiguration configuration) => PageSocket.PathIn(configuration.DataDirectory);

    /// <summary>Adds the middleware and the routes of the node's role. This opens the services that they need.</summary>
    /// <exception cref="CertificateException">The node's certificate can't be used.</exception>
    public static void Map(WebApplication app)
    {
        bool isVoter = !app.Services.GetRequiredService<NodeDescription>().IsExit;
        app.UsePage();
        app.UseOlderPaths();
        app.UseProblemDetails();
        app.UseMarzbanErrors();
        app.UseRouting();
        app.UseAdminSocket();
        app.UseGate();
        app.MapStatus();
        if (isVoter)
        {
            app.UseFleetPort();
            app.MapRaft();
            app.MapApiDocument();
            app.MapDashboard();
            app.MapOperations(DashboardStream.Operation);
        }

        foreach (IFeatureModule module in FeatureModules.All)
        {
            if (isVoter)
            {
                module.MapVoterRoutes(app);
            }
            else
            {
                module.MapExitNodeRoutes(app);
            }
        }

        app.MapApiV1();
    }

    private static void AddRuntime(IServiceCollection services, NodeConfiguration configuration, bool isVoter) => services
        .AddSingleton(configuration)
        .AddRoutingCore()
        .AddSystemdNews()
        .Configure<HostOptions>(options => options.ShutdownTimeout = ShutdownTimeout)
        .AddSingleton<FleetProposer>()
        .AddSingleton<FleetRequests>()
        .AddSingleton<FleetUpdates>()
        .AddSingleton<Contacts>()
        .AddSingleton(all => ActivatorUtilities.CreateInstance<NetworkChanges>(all, configuration.DataDirectory))
        .AddApi(Describe(configuration, isVoter));

    private static void Listen(KestrelServerOptions kestrel, NodeConfiguration configuration, bool isVoter)
    {
        kestrel.AddServerHeader = false;
        kestrel.Listen(configuration.Api, listen => configuration.ApiTls?.Use(listen));
        string socket = OperatorSocket.PathIn(configuration.DataDirectory);
        if (OperatorSocket.Fits(socket))
        {
            kestrel.ListenOperator(socket);
        }

        string page = PageSocketOf(configuration);
        if (configuration.Vpn.Run is not VpnRun.Elsewhere && OperatorSocket.Fits(page))
        {
            kestrel.ListenPage(page);
        }

        if (!isVoter)
        {
            return;
        }

        string admin = AdminSocket.PathIn(configuration.DataDirectory);
        if (configuration.Vpn.Run is VpnRun.Child && OperatorSocket.Fits(admin))
        {
            kestrel.ListenAdmin(admin);
        }

        var credentials = kestrel.ApplicationServices.GetRequiredService<PeerAuthentication>();

        // ListenRaft's larger windows would also apply to the public ports, where anyone could fill them.
        Http2Limits http2 = kestrel.Limits.Http2;
        (int, int) windows = (http2.InitialStreamWindowSize, http2.InitialConnectionWindowSize);
        kestrel.ListenRaft(configuration.Raft.Listen, credentials);
        (http2.InitialStreamWindowSize, http2.InitialConnectionWindowSize) = windows;
        if (configuration.Self.Fleet is { } fleet)
        {
            kestrel.ListenFleet(
                new IPEndPoint(configuration.Raft.Listen.Address, fleet.Port),
                credentials,
                kestrel.ApplicationServices.GetRequiredService<PortGate>());
        }
    }

    private static void AddRaft(IServiceCollection services, NodeConfiguration configuration, bool joins)
        => services
            .AddSingleton(all => CreateGate(configuration, all.GetRequiredService<FleetState>()))
            .AddSingleton<ITlsGate>(all => all.GetRequiredService<PortGate>())
            .AddRaft(options => Describe(configuration, options, joins))
            .UseGrpcTransport()
            .UseFasterStorage(_ => Storage(configuration))
            .UseStateMachine<FleetState>();

    private static PortGate CreateGate(NodeConfiguration configuration, FleetState state) => new(
        LinkAuthority.Read(configuration.Tls.Authority),
        [.. configuration.Members.Select(member => member.Raft.Address)],
        () => state.View.Fleet);

    private static void Describe(NodeConfiguration configuration, RaftHostOptions options, bool joins)
    {
        options.ClusterId = configuration.Cluster;
        options.NodeId = configuration.Self.Id.Value;
        options.Join = joins;

        // Setup founds a fleet explicitly, and makes every later server join.
        options.WaitForAllFounders = false;
        foreach (MemberConfiguration member in configuration.Members)
        {
            options.Peers.Add(member.Id.ToString(), member.SeedAddress);
        }

        options.Transport.PeersAreSeeds = true;
        options.Listen = RaftHostOptions.ListenNowhere;
        (options.Tls.Certificate, options.Tls.Key, options.Tls.Authority) =
            (configuration.Tls.Certificate, configuration.Tls.Key, configuration.Tls.Authority);
        options.Tls.Revoked = configuration.RevocationFile;
        options.Tls.IgnoreExpiry = true;
        options.TickInterval = configuration.Raft.Tick;
        options.Consensus = new RaftOptions
        {
            ElectionTicks = configuration.Raft.ElectionTicks,
            HeartbeatTicks = configuration.Raft.HeartbeatTicks,
            TrailingEntries = configuration.Raft.Snapshots.Entries / TrailingShare,
        };
        options.Snapshots = configuration.Raft.Snapshots;
    }

    private static NodeDescription Describe(NodeConfiguration configuration, bool isVoter) => new(
        configuration.Cluster,
        configuration.Self.Name,
        configuration.Dns.Domain,
        configuration.Dns.Zone,
        configuration.DataDirectory,
        configuration.ApiName,
        configuration.Members.Where(member => isVoter || member != configuration.Self)
            .ToDictionary(member => member.Id, member => member.Name))
    {
        IsExit = !isVoter,
        IsEntry = configuration.Edge is { IsEntry: true },
        IsOpen = configuration.IsApiOpen,
        MostPublished = configuration.Dns.MostServers,
        ReplaceAfter = configuration.Voting.ReplaceAfter,
        WantedSpares = configuration.Voting.Spares,
    };
}
