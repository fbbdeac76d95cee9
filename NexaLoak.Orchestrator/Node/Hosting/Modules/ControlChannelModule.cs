using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Features.ControlChannel.Locating;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The gRPC channel from exit nodes and joining servers to the voters.</summary>
internal sealed class ControlChannelModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        node.OnEveryNode(services => AddCommon(services, configuration));
        AddLocating(node, configuration);
        node.OnVoters(services => AddVoter(services, configuration), StartOrder.VoterDiscovery);
        node.OnExitNodes(services => AddExitNode(services, configuration), StartOrder.ExitSession);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapLink();
        routes.MapJoining();
        routes.MapLogs();
        routes.MapTakeover();
    }

    private static void AddCommon(IServiceCollection services, NodeConfiguration configuration) =>
        services
            .AddSingleton(
                new ExitSite(configuration.Self.Name, configuration.Tls.Authority, configuration.Tls.Key, configuration.RevocationFile)
            )
            .AddSingleton<IVoterClocks, VoterClocks>()
            .AddSingleton<IPackageSource, PackageFetcher>();

    private static void AddLocating(NodeBuilder node, NodeConfiguration configuration)
    {
        var ports = new OwnPorts(
            configuration.Self.Raft,
            configuration.Self.Fleet,
            node.IsVoter ? configuration.Raft.Listen.Address : null
        );
        node.OnEveryNode(services =>
            services
                .AddSingleton(ports)
                .AddSingleton<ServerDialer>()
                .AddSingleton<IAddressVerifier>(all => all.GetRequiredService<ServerDialer>())
                .AddController<AddressResponder>()
        );
        node.OnExitNodes(services => services.AddController<VoterLocator>());
        node.OnVoters(services =>
            services
                .AddSingleton<MemberDirectory>()
                .AddSingleton<IMemberAddresses>(all => all.GetRequiredService<MemberDirectory>())
                .AddController<MemberLocator>()
                .AddController<RaftAddressController>()
                .AddController<ExitNodeCaller>()
                .AddController<MovedMemberCaller>()
        );
    }

    private static void AddVoter(IServiceCollection services, NodeConfiguration configuration) =>
        services
            .AddLink(
                new LinkSite(configuration.Tls.Authority, configuration.Vpn.Port)
                {
                    BootstrapsExitsWithoutQuorum = configuration.BootstrapsExitsWithoutQuorum,
                }
            )
            .AddSingleton(all => MeetAt(() => all.GetRequiredService<FleetState>().View.Fleet.KnownNames, configuration))
            .AddSingleton<MeetingZones>()
            .AddSingleton<IVoterObservers, VoterObservers>()
            .AddSingleton(all => new CommonConfiguration(configuration.Shared, all.GetRequiredService<IRaft>()))
            .AddSingleton(all => CallsTo(() => OtherVoters(all.GetRequiredService<FleetState>(), configuration), configuration));

    private static void AddExitNode(IServiceCollection services, NodeConfiguration configuration)
    {
        IEnumerable<KnownVoter> configured = configuration
            .Members.Where(member => member != configuration.Self && member.Fleet is not null)
            .Select(member => new KnownVoter(member.Name, member.Id.Value, member.Fleet!));
        services
            .AddSingleton(all => new VoterList(configuration.DataDirectory, configured, all.GetRequiredService<AuxiliaryFiles>()))
            .AddSingleton(all => new SavedUsers(configuration.RuntimeDirectory, all.GetRequiredService<AuxiliaryFiles>()))
            .AddSingleton(all => ActivatorUtilities.CreateInstance<SavedNames>(all, configuration.DataDirectory))
            .AddSingleton(all => MeetAt(() => all.GetRequiredService<SavedNames>().Current, configuration))
            .AddSessions(configuration.Self.Id.Value)
            .AddSingleton(all => CallsTo(() => all.GetRequiredService<VoterList>().Current.Select(voter => voter.Place), configuration))
            .AddSingleton<VoterConnections>()
            .AddSingleton<IVoterQuotas, RemoteQuotas>()
            .AddSingleton<IVoterSubscriptions, RemoteSubscriptions>();
    }

    private static MeetingPlace MeetAt(Func<IReadOnlyList<string>> names, NodeConfiguration configuration) =>
        new(configuration.Tls.Authority, configuration.Dns.Zone, configuration.Dns.Resolver, names);

    private static VoterCalls CallsTo(Func<IEnumerable<IPEndPoint>> voters, NodeConfiguration configuration) =>
        new(configuration.Tls.Authority, configuration.Tls.Key, configuration.RevocationFile, voters);

    private static IEnumerable<IPEndPoint> OtherVoters(FleetState state, NodeConfiguration configuration) =>
        state
            .View.Fleet.ReachableVoters.Where(node => node.Name != configuration.Self.Name)
            .Select(node => IPEndPoint.Parse(node.Profile.FleetAddress));
}
