using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>What a node does for systemd.</summary>
internal static class SystemdServices
{
    /// <summary>Registers it where systemd waits for news, and nothing elsewhere.</summary>
    public static IServiceCollection AddSystemdNews(this IServiceCollection services) =>
        Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is { Length: > 0 } socket
            ? services.AddHostedService(all => new SystemdNotifier(
                socket, all.GetRequiredService<Standing>(), all.GetRequiredService<ILogger<SystemdNotifier>>()))
            : services;
}
