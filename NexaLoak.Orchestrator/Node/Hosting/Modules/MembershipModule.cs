using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Addresses;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Membership.Versions;
using NexaLoak.Orchestrator.Features.Membership.Voting;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Registration, versions, voting rights and removal of servers.</summary>
internal sealed class MembershipModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        var self = new LocalNode(
            configuration.Self.Name,
            configuration.Address.ToString(),
            configuration.Vpn.Port,
            configuration.Api.ToString()
        );
        var files = new VoterFiles(configuration.Tls.Certificate, configuration.RevocationFile);
        node.OnEveryNode(services => services.AddAddressTaking(configuration.DataDirectory), StartOrder.Addresses);
        node.OnEveryNode(services => AddOwnAddress(services, configuration), StartOrder.Addresses);
        node.OnVoters(services => services.AddController<AddressController>(), StartOrder.Registration);
        node.OnVoters(services => services.AddVersions().AddRegistration(self), StartOrder.Registration);
        node.OnEveryNode(
            services =>
                services.AddDescribing(all => ActivatorUtilities.CreateInstance<ProfileReader>(all, configuration, node.IsVoter).Read),
            StartOrder.ServerProfile
        );
        node.OnVoters(services => services.AddVoting(configuration.Voting, files), StartOrder.Voting);
        node.OnVoters(services => services.AddLeaving(), StartOrder.Decommissioning);
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapLeaving();
        routes.MapOperations(AddressOperations.Set, LocationOperations.Update);
    }

    private static void AddOwnAddress(IServiceCollection services, NodeConfiguration configuration) =>
        services
            .AddSingleton<ILocalAddresses, LocalAddresses>()
            .AddSingleton(all =>
            {
                var machine = all.GetRequiredService<ILocalAddresses>();
                SavedAddress saved = configuration.SavedAddress ?? SavedAddress.First(configuration.Address.ToString(), machine.Read());
                return new OwnAddress(saved, new AddressFile(configuration.DataDirectory), machine);
            })
            .AddController<AddressReporter>();
}
