using NexaLoak.Orchestrator.Fleet.Membership;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>How a node announces itself to the fleet.</summary>
internal static class RegistrationServices
{
    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddRegistration(this IServiceCollection services, LocalNode self) => services
        .AddSingleton(self)
        .AddController<NodeRegistrar>();

    /// <summary>Registers what takes the addresses that the fleet rents for this server.</summary>
    public static IServiceCollection AddAddressTaking(this IServiceCollection services, string dataDirectory) =>
        services.AddController(all => ActivatorUtilities.CreateInstance<AddressTaker>(all, dataDirectory));

    /// <summary>Registers what every server does, also one that does not vote.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="describe">Makes what tells the server's profile as of now.</param>
    public static IServiceCollection AddDescribing(this IServiceCollection services, Func<IServiceProvider, Func<ServerProfile>> describe) => services
        .AddController(all => ActivatorUtilities.CreateInstance<ServerDescriber>(all, describe(all)));
}
