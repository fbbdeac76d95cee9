using System.Net;
using Microsoft.Extensions.Logging.Console;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Monitoring.Vitals;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Says what every server is made of, whether it votes or not.</summary>
internal static class CommonServices
{
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Begins to put a server together: its log, its API, and the features that work for the fleet everywhere.</summary>
    /// <remarks>Services start in the order in which they are added: <paramref name="addFirst"/> adds what those features may call from their first moment.</remarks>
    public static WebApplicationBuilder CreateBuilder(NodeConfiguration configuration, Standing standing, LogFormat logFormat, Action<IServiceCollection>? addFirst = null)
    {
        // An empty builder: nothing but the configuration file decides how a node behaves, not even an environment variable.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        var log = new RecentLog(TimeProvider.System);
        AddLogging(builder.Logging, logFormat, configuration.LogLevel);
        builder.Logging.AddProvider(log);
        addFirst?.Invoke(builder.Services);
        builder.Services
            .AddSingleton(configuration)
            .AddSingleton(standing)
            .AddSingleton(log)
            .AddSingleton(TimeProvider.System)
            .AddRoutingCore()
            .AddSystemdNews()
            .Configure<HostOptions>(options => options.ShutdownTimeout = ShutdownTimeout)
            .AddSingleton<FleetProposer>()
            .AddSingleton<FleetRequests>()
            .AddSingleton<FleetUpdates>()
            .AddSingleton<Contacts>()
            .AddSingleton(all => ActivatorUtilities.CreateInstance<NetworkChanges>(all, configuration.DataDirectory))
            .AddApi(Describe(configuration, standing.Votes))
            .AddWatching(configuration.Detection)
            .AddVpn(configuration.Vpn, DescribeSite(configuration, standing.Votes))
            .AddSingleton<ObserversPage>()
            .AddConnections(configuration.Vpn.Port, configuration.Connections)
            .AddSecondAddress(configuration.Ipv6 is { } ipv6 ? new IPEndPoint(ipv6, configuration.Vpn.Port) : null)
            .AddAddressTaking(configuration.DataDirectory)
            .AddRelays(Path.Combine(standing.Votes ? configuration.DataDirectory : configuration.RuntimeDirectory, "relays"))
            .AddAnnouncing()
            .AddController<VitalsReporter>()
            .AddMesh(DescribeMesh(configuration, standing.Votes))
            .AddInstalling(configuration.DataDirectory);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(configuration.Api, listen => configuration.ApiTls?.Use(listen));
            string socket = OperatorSocket.PathIn(configuration.DataDirectory);
            if (OperatorSocket.Fits(socket))
            {
                kestrel.ListenOperator(socket);
            }

            string page = PageSocketOf(configuration, standing.Votes);
            if (configuration.Vpn.Run is not VpnRun.Elsewhere && OperatorSocket.Fits(page))
            {
                kestrel.ListenPage(page);
            }
        });
        return builder;
    }

    /// <summary>Where the server has the observers' page: in the folder by which its VPN service runs.</summary>
    public static string PageSocketOf(NodeConfiguration configuration, bool votes) =>
        PageSocket.PathIn(votes ? configuration.DataDirectory : configuration.RuntimeDirectory);

    /// <summary>Says what a server logs, and in which form.</summary>
    public static void AddLogging(ILoggingBuilder logging, LogFormat format, LogLevel level = LogLevel.Information)
    {
        const string Timestamp = "yyyy-MM-ddTHH:mm:ss.fffZ ";
        _ = format is LogFormat.Json
            ? logging.AddJsonConsole(options => (options.UseUtcTimestamp, options.TimestampFormat) = (true, Timestamp.TrimEnd()))
            : logging.AddSimpleConsole(
                options => (options.SingleLine, options.UseUtcTimestamp, options.TimestampFormat) = (true, true, Timestamp));
        if (Journal.HasOutput)
        {
            string inner = format is LogFormat.Json ? ConsoleFormatterNames.Json : ConsoleFormatterNames.Simple;
            logging.Services.AddSingleton<ConsoleFormatter>(all => new JournalFormatter(all, inner))
                .Configure<ConsoleLoggerOptions>(options => options.FormatterName = JournalFormatter.FormatterName);
        }

        // Libraries stay quiet at the debug level: they log request paths and headers, which may hold secrets.
        logging.SetMinimumLevel(level > LogLevel.Information ? level : LogLevel.Information);
        logging.AddFilter("NexaLoak", level).AddFilter("Raft", level);
        logging.AddFilter("Microsoft", level > LogLevel.Warning ? level : LogLevel.Warning);

        // Calls that break off are told of by whoever made them.
        logging.AddFilter("Grpc", LogLevel.None);

        // A start that fails is reported in one line by the command itself.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
    }

    // What the VPN service runs by names its users. On a server that does not vote that must not lie on a disk.
    private static VpnSite DescribeSite(NodeConfiguration configuration, bool votes) => new(
        configuration.Self.Name,
        configuration.Address,
        Path.GetDirectoryName(configuration.File)!,
        votes ? configuration.DataDirectory : configuration.RuntimeDirectory,
        [.. configuration.Members.Where(member => member != configuration.Self).Select(member => member.Raft.Address)])
    {
        RuntimeDirectory = configuration.RuntimeDirectory,
        Page = PageSocketOf(configuration, votes),
        IsExit = !votes,
        UsersSocket = ServiceSocket(configuration, votes, "users.sock"),
        GateSocket = ServiceSocket(configuration, votes, "gate.sock"),
        TrafficFile = Path.Combine(configuration.DataDirectory, "traffic"),
        EngineFolder = configuration.Vpn.Run is VpnRun.Child ? Path.Combine(configuration.DataDirectory, "engines") : "",
    };

    // What is served on loopback only is not reached through the mesh either.
    private static MeshSite DescribeMesh(NodeConfiguration configuration, bool votes) => new(
        configuration.DataDirectory,
        [configuration.Vpn.Port, .. votes && configuration.Self.Fleet is { } fleet ? (int[])[fleet.Port] : [], .. configuration.Mesh.Ports],
        votes ? [configuration.Raft.Listen.Port, configuration.Api.Port] : [],
        configuration.Ipv6 is not null,
        configuration.Mesh);

    // Between the node and a service that runs as its child.
    private static string ServiceSocket(NodeConfiguration configuration, bool votes, string name)
    {
        string socket = Path.Combine(votes ? configuration.DataDirectory : configuration.RuntimeDirectory, name);
        return configuration.Vpn.Run is VpnRun.Child && OperatorSocket.Fits(socket) ? socket : "";
    }

    private static NodeDescription Describe(NodeConfiguration configuration, bool votes) => new(
        configuration.Cluster,
        configuration.Self.Name,
        configuration.Dns.Domain,
        configuration.Dns.Zone,
        configuration.DataDirectory,
        configuration.ApiName,
        configuration.Members.Where(member => votes || member != configuration.Self).ToDictionary(member => member.Id, member => member.Name))
    {
        IsExit = !votes,
        IsOpen = configuration.IsApiOpen,
        MostPublished = configuration.Dns.MostServers,
        ReplaceAfter = configuration.Voting.ReplaceAfter,
    };
}
