using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.OpenApi;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Compatibility.ExitController;
using NexaLoak.Orchestrator.Dashboard;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Announcements;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Membership.Versions;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Monitoring.Metrics;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Providers.Reach;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Says what a node is made of that votes.</summary>
internal static class NodeServices
{
    // A node that lags by less than this part of a snapshot's entries gets them one by one, and no snapshot.
    private const ulong TrailingShare = 10;

    /// <summary>Puts a node together that votes. Nothing is opened yet.</summary>
    public static WebApplication Build(NodeConfiguration configuration, Standing standing, LogFormat logFormat)
    {
        WebApplicationBuilder builder = CommonServices.CreateBuilder(configuration, standing, logFormat, services => AddRaft(services, configuration));
        AddFleet(builder.Services, configuration);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            var credentials = kestrel.ApplicationServices.GetRequiredService<PeerAuthentication>();
            kestrel.ListenRaft(configuration.Raft.Listen, credentials);
            if (configuration.Self.Fleet is { } fleet)
            {
                kestrel.ListenFleet(
                    new IPEndPoint(configuration.Raft.Listen.Address, fleet.Port), credentials, LinkAuthority.Read(configuration.Tls.Authority));
            }
        });
        return builder.Build();
    }

    /// <summary>Where the node keeps its log, and how it tells it from another node's.</summary>
    public static FasterStorageOptions Storage(NodeConfiguration configuration) => new()
    {
        Directory = Path.Combine(configuration.DataDirectory, "raft"),
        Identity = $"{configuration.Cluster}/{configuration.Self.Name}",
    };

    /// <summary>Connects the node's parts with what comes in over the network. This opens the parts that it needs.</summary>
    /// <exception cref="CertificateException">The node's certificate can't be used.</exception>
    public static void Map(WebApplication app)
    {
        app.UsePage();
        app.UseOlderPaths();
        app.UseProblemDetails();
        app.UseRouting();
        app.UseGate();
        app.UseFleetPort();
        app.MapRaft();
        app.MapLink();
        app.MapStatus();
        app.MapVpn();
        app.MapEngines();
        app.MapServices();
        app.MapSpeed();
        app.MapUsers();
        app.MapTraffic();
        app.MapCertificates();
        app.MapDomain();
        app.MapBans();
        app.MapMachines();
        app.MapPools();
        app.MapEdge();
        app.MapRelays();
        app.MapRelayRefusal();
        app.MapMesh();
        app.MapExitController();
        app.MapJoining();
        app.MapLogs();
        app.MapMetrics();
        app.MapLeaving();
        app.MapSecrets();
        app.MapUpgrades();
        app.MapAccess();
        app.MapAlerts();
        app.MapAnnouncements();
        app.MapBackup();
        app.MapApiV1();
        app.MapApiDocument();
        app.MapDashboard();
    }

    private static void AddRaft(IServiceCollection services, NodeConfiguration configuration)
        => services.AddRaft(options => Describe(configuration, options))
            .UseGrpcTransport()
            .UseFasterStorage(_ => Storage(configuration))
            .UseStateMachine<FleetState>();

    private static void Describe(NodeConfiguration configuration, RaftHostOptions options)
    {
        options.ClusterId = configuration.Cluster;
        options.NodeId = configuration.Self.Id.Value;
        options.Join = configuration.Self.IsJoined;
        foreach (MemberConfiguration member in configuration.Members)
        {
            options.Peers.Add(member.Id.ToString(), member.RaftAddress);
        }

        options.Listen = RaftHostOptions.ListenNowhere;
        (options.Tls.Certificate, options.Tls.Key, options.Tls.Authority) =
            (configuration.Tls.Certificate, configuration.Tls.Key, configuration.Tls.Authority);
        options.Tls.Revoked = configuration.RevocationFile;
        options.TickInterval = configuration.Raft.Tick;
        options.Consensus = new RaftOptions
        {
            ElectionTicks = configuration.Raft.ElectionTicks,
            HeartbeatTicks = configuration.Raft.HeartbeatTicks,
            TrailingEntries = configuration.Raft.Snapshots.Entries / TrailingShare,
        };
        options.Snapshots = configuration.Raft.Snapshots;
    }

    // One line a provider or feature: each registers itself.
    private static void AddFleet(IServiceCollection services, NodeConfiguration configuration) => services
        .AddSecrets(configuration.DataDirectory, configuration.Dns.TokenFile is { } file ? new CloudflareTokenFile(file) : null)
        .AddCloudflare(configuration.Dns)
        .AddReachSources()
        .AddVersions()
        .AddRegistration(new LocalNode(
            configuration.Self.Name, configuration.Address.ToString(), configuration.Vpn.Port, configuration.Api.ToString()))
        .AddDescribing(all => ActivatorUtilities.CreateInstance<ProfileReader>(all, configuration, true).Read)
        .AddJudging()
        .AddVoting(configuration.Voting, new VoterFiles(configuration.Tls.Certificate, configuration.RevocationFile))
        .AddLink(new LinkSite(configuration.Tls.Authority, configuration.Vpn.Port))
        .AddSingleton(all => new CommonConfiguration(configuration.Shared, all.GetRequiredService<IRaft>()))
        .AddSingleton(all => new VoterCalls(
            configuration.Tls.Authority, configuration.Tls.Key, configuration.RevocationFile, () => OtherVoters(all.GetRequiredService<FleetState>(), configuration)))
        .AddAccess()
        .AddFleetMetrics()
        .AddChats()
        .AddAlerts()
        .AddBackup()
        .AddSingleton(new MeetingPlace(configuration.Tls.Authority, configuration.Dns.Zone, configuration.Dns.Resolver))
        .AddSingleton<IPackageSource, PackageFetcher>()
        .AddSingleton<ISubscriptions, SubscriptionDesk>()
        .AddEngineRollout()
        .AddSingleton<ISpeedTests, SpeedTester>()
        .AddUpgrades()
        .AddCertificates()
        .AddBans()
        .AddClouds()
        .AddMachines(configuration.DataDirectory)
        .AddSingleton<PoolDesk>()
        .AddEdge(configuration.Edge, Path.Combine(configuration.DataDirectory, "edge"))
        .AddSingleton<IWayCheck, WayCheck>()
        .AddRelayMaking(configuration.DataDirectory)
        .AddLeaving()
        .AddMeshWays()
        .AddDomain(configuration.Cluster, configuration.Dns.MostServers)
        .AddReporting();

    private static IEnumerable<IPEndPoint> OtherVoters(FleetState state, NodeConfiguration configuration) => state.View.Fleet.ReachableVoters
        .Where(node => node.Name != configuration.Self.Name)
        .Select(node => IPEndPoint.Parse(node.Profile.FleetAddress));
}
