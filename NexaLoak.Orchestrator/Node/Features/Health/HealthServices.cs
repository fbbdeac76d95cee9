using System.Net;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>How the nodes watch each other.</summary>
internal static class HealthServices
{
    /// <summary>Registers what every server does: it watches others.</summary>
    public static IServiceCollection AddWatching(this IServiceCollection services, HealthOptions options) => services
        .AddSingleton(options)
        .AddSingleton<IProbeBudget, ProbeBudget>()
        .AddController<ServiceProber>();

    /// <summary>Registers the probes of IPv6 addresses. A server without one only withdraws the address that it had before.</summary>
    public static IServiceCollection AddIpv6Probes(this IServiceCollection services, IPAddress? own) => services
        .AddSingleton<IIpv6Probe, Ipv6Probe>()
        .AddController(all => ActivatorUtilities.CreateInstance<Ipv6Prober>(
            all, () => LocalAddresses.Ipv6For(own, all.GetRequiredService<ILocalAddresses>())));

    /// <summary>Registers the checks of a server that runs its own engine.</summary>
    public static IServiceCollection AddEngineChecks(this IServiceCollection services, CheckSite site) => services
        .AddSingleton<PathSource>()
        .AddSingleton(all => site with
        {
            MainName = () => all.GetRequiredService<FleetState>().View.Fleet.MainName(site.Domain),
            Paths = () => all.GetRequiredService<PathSource>().Read(),
        })
        .AddSingleton<RunningConfiguration>()
        .AddSingleton<CheckClient>()
        .AddSingleton<EndToEndCheck>()
        .AddSingleton<IEndToEndCheck>(all => all.GetRequiredService<EndToEndCheck>())
        .AddSingleton<IHeldLinkCheck, HeldLinkCheck>()
        .AddSingleton<LocalChecks>()
        .AddController<AppliedReporter>()
        .AddController<EngineWatchdog>();

    /// <summary>Registers a voter's tests of the other servers' VPN ports. It needs <see cref="AddEngineChecks"/>.</summary>
    public static IServiceCollection AddPortTests(this IServiceCollection services) => services
        .AddSingleton<IPortIdentifier, PortIdentifier>()
        .AddSingleton<IReserveProbe, ReserveProbe>()
        .AddController<StrangerDetection>();

    /// <summary>Registers what only the leader does: it judges.</summary>
    public static IServiceCollection AddJudging(this IServiceCollection services) => services
        .AddController<CrashDetection>()
        .AddController<CheckDetection>()
        .AddController<ServiceDetection>();
}
