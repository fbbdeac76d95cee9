using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Freezes;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Locating;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Shell;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A node's configuration file, and the models that replace its providers, its network and its child processes.</summary>
internal static class NodeEnvironment
{
    public const string Cluster = "simulated";

    // The services require one, and start nothing with it.
    private static readonly ChildLauncher Launcher = new();

    /// <summary>Everything that is not set here has its default.</summary>
    public static NodeConfiguration ConfigurationOf(World world, Server server)
    {
        var address = IPAddress.Parse(server.InstalledAddress);
        var self = new MemberConfiguration(server.Name, new NodeId(server.RaftId), new IPEndPoint(address, 7400));
        return new NodeConfiguration
        {
            File = Path.Combine(server.Directory, "nexaloak.json"),
            Cluster = Cluster,
            Self = self,
            Members = [self],
            Address = address,
            Ipv6 = server.InstalledIpv6 is { } ipv6 ? IPAddress.Parse(ipv6) : null,
            DataDirectory = server.Directory,
            RuntimeDirectory = world.Directory,
            Shared = [],
            Vpn = EngineModel.Settings,
            Api = new IPEndPoint(IPAddress.Loopback, 7480),
            Raft = new RaftConfiguration(
                server.HasNat ? new IPEndPoint(IPAddress.Any, self.Raft.Port) : self.Raft,
                TimeSpan.FromMilliseconds(100),
                ElectionTicks: 10,
                HeartbeatTicks: 1,
                new()
            ),
            Tls = new TlsConfiguration(world.AuthorityFile, world.AuthorityFile, world.AuthorityFile),
            // With an API on loopback, the node queries no name server.
            Dns = new CloudflareSettings(
                new Uri("http://localhost/"),
                World.ZoneOf(server.Domain)!,
                ZoneId: null,
                server.Domain,
                TimeSpan.FromMinutes(1),
                TokenFile: null
            ),
            Detection = new HealthOptions(),
        };
    }

    public static IServiceCollection ReplaceProviders(this IServiceCollection services, World world, Server server) =>
        services
            .RemoveAll<CloudflareClient>()
            .RemoveAll<IDnsTokenCheck>()
            .RemoveAll<IChatReader>()
            .AddSingleton(all => new DnsProvider(world, server, all.GetRequiredService<IProviderToken>(), server.Domain))
            .Use<IServiceDomains>(all => all.GetRequiredService<DnsProvider>())
            .Use<IDnsZones>(all => all.GetRequiredService<DnsProvider>())
            .Use<ITextRecords>(all => all.GetRequiredService<DnsProvider>())
            .Use(_ => new TokenFile(server.IsFounder ? new FoundersToken() : null))
            .Use<ICertificateAuthority>(_ => new CertificateAuthority(world))
            .Use<IReachSourceReader>(all => world.Censor.RealReader?.Invoke(all.GetRequiredService<TimeProvider>()) ?? world.Censor)
            .Use<ICloudReader>(_ => new CloudProvider(world))
            .Use<IServerShells>(_ => new ServerShells(world));

    public static IServiceCollection ReplaceNetwork(this IServiceCollection services, World world, Server server, bool isVoter)
    {
        var network = new ServerNetwork(world, server);
        services
            .RemoveAll<VoterCalls>()
            .RemoveAll<ServerDialer>()
            .Use<IRaft>(all => isVoter ? new FencedRaft(all.GetRequiredService<TakeoverFence>()) : new SimulatedRaft(world, server))
            .Use(all => ActivatorUtilities.CreateInstance<TakeoverFence>(all, new SimulatedRaft(world, server)))
            .Use<IMemberHistories>(_ => new HistoryCalls(world, server))
            .Use(_ => server.Replica)
            .Use(_ => world.Log.Contacts)
            .Use<IVoterClocks>(_ => network)
            .Use<IVoterObservers>(_ => network)
            .Use<IIpv6Probe>(_ => network)
            .Use<ILocalAddresses>(_ => network)
            .Use<IAddressVerifier>(_ => network)
            .Use<IPortIdentifier>(_ => network)
            .Use<IReserveProbe>(_ => network)
            .Use<IMemberAddresses>(_ => new MemberAddresses(network))
            .Use<IWayCheck>(_ => network)
            .Use<IPackageSource>(_ => network);
        return isVoter ? services : services.Use<IDomainCertificate>(_ => server.Delivered).Use<IRevisionSecrets>(_ => server.Delivered);
    }

    public static IServiceCollection ReplaceMachine(this IServiceCollection services, Server server)
    {
        var site = (VpnSite)services.Single(service => service.ServiceType == typeof(VpnSite)).ImplementationInstance!;
        return services
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .Use<ILoggerFactory>(_ => NullLoggerFactory.Instance)
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddSingleton<RecentLog>()
            .Use(_ => Launcher)
            .Use(_ => site with { Machine = () => [] })
            .Use(_ => new DataDisk(server.Directory, () => long.MaxValue))
            .Use(all => ActivatorUtilities.CreateInstance<ServerDescriber>(all, ProfileOf(server, all)))
            .Use(all => ActivatorUtilities.CreateInstance<ServerWays>(all, new StoppedClock()))
            .Use<IVpnReporter>(_ => server.Engine)
            .AddSingleton<FreezeModel>()
            .Use<IFreezeHost>(all => all.GetRequiredService<FreezeModel>())
            .Use<ITcpStatistics>(_ => server.Clients)
            .Use<IInstallFiles>(_ => server.Installer)
            .Use<IEngineSupply>(_ => new InstalledEngine())
            // There is no engine that could test a template.
            .Use(all => ActivatorUtilities.CreateInstance<VpnTemplateService>(all, EngineModel.Settings with { Run = VpnRun.Elsewhere }));
    }

    private static IServiceCollection Use<T>(this IServiceCollection services, Func<IServiceProvider, T> create)
        where T : class => services.RemoveAll<T>().AddSingleton(create);

    /// <summary>As <see cref="ProfileReader"/>, without the transport's certificates.</summary>
    private static Func<ServerProfile> ProfileOf(Server server, IServiceProvider services)
    {
        bool isVoter = !services.GetRequiredService<NodeDescription>().IsExit;
        var profile = new ServerProfile
        {
            Key = server.Key,
            SealKey = ByteString.CopyFrom(services.GetRequiredService<SealKey>().Public),
            Provider = server.Account?.Name ?? "",
            Version = ServerVersion.Own,
            Architecture = "amd64",
            FleetAddress = isVoter ? $"{services.GetRequiredService<OwnAddress>().Current}:7401" : "",
            Certificate = isVoter ? "certificate" : "",
            Revocation = isVoter && server.IsFounder ? $"revocation {server.Number}" : "",
        };
        InstallFolder installs = services.GetRequiredService<InstallFolder>();
        return () => profile with { Package = installs.Confirmed };
    }

    private sealed class FoundersToken : IProviderToken
    {
        public string Source => "the token file";

        public Task<string> ReadAsync(CancellationToken cancellationToken) => Task.FromResult("token");
    }

    private sealed class InstalledEngine : IEngineSupply
    {
        public string? WhyNewServerLacksEngine() => null;
    }

    /// <summary>Keeps links cached until the state changes. They expire only because of included files, and there are none.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
