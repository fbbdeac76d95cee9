using NexaLoak.Orchestrator.Features.Bans.Freezes;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>What a server learns from its users' connections.</summary>
internal static class ConnectionServices
{
    /// <summary>Registers the feature.</summary>
    /// <param name="services">Where to.</param>
    /// <param name="port">TCP port of the VPN service.</param>
    /// <param name="settings">How often, and which networks there are.</param>
    public static IServiceCollection AddConnections(this IServiceCollection services, int port, ConnectionSettings settings) =>
        services.AddSingleton(all => NetworkFile.Read(settings.Networks, all.GetRequiredService<ILogger<ConnectionReporter>>()))
            .AddSingleton<INetworks>(all => all.GetRequiredService<NetworkTable>())
            .AddController(all => ActivatorUtilities.CreateInstance<ConnectionReporter>(all, port, settings))
            .AddSingleton<FreezeTracker>()
            .AddSingleton<IFreezeHost, FreezeHost>()
            .AddController<FreezeController>()
            .AddController<LoadReporter>();
}
