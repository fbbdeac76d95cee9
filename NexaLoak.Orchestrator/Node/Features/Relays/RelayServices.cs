using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Servers that are reached through others.</summary>
internal static class RelayServices
{
    /// <summary>Registers what every server does: its end of the relays that it is a part of.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="folder">Where the configurations of the relays are written.</param>
    public static IServiceCollection AddRelays(this IServiceCollection services, string folder) => services
        .AddSingleton<RelayReporter>()
        .AddController<PortForwardController>()
        .AddController<RelayProber>()
        .AddController(all => DataPlaneLocator.Create<ReverseRelaySupervisor>(all, folder));

    /// <summary>Registers what servers do that vote: they make the relays.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="dataDirectory">Where the lists of relays are written.</param>
    public static IServiceCollection AddRelayMaking(this IServiceCollection services, string dataDirectory) => services
        .AddController<RelayController>()
        .AddController(all => ActivatorUtilities.CreateInstance<RelayFiles>(all, dataDirectory));
}
