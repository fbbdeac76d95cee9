using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>How a node runs its server's VPN service, and by which configuration.</summary>
internal static class VpnServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="VpnOperations.MapVpn"/>.</summary>
    public static IServiceCollection AddVpn(this IServiceCollection services, VpnSettings settings, VpnSite site)
    {
        services.AddSingleton(settings)
            .AddSingleton(site)
            .AddSingleton<ChildLauncher>()
            .AddSingleton<IProgramRunner>(all => all.GetRequiredService<ChildLauncher>())
            .AddSingleton<DataPlaneLocator>()
            .AddSingleton<DataPlaneHandover>()
            .AddSingleton<AdoptedConfiguration>()
            .AddSingleton<EngineShelf>()
            .AddSingleton(new EngineFiles(site.StateDirectory))
            .AddSingleton<IVpnEngine>(all => all.GetRequiredService<EngineShelf>())
            .AddSingleton<CertificateFile>()
            .AddSingleton<AdminCertificate>()
            .AddSingleton<VpnConfigurator>()
            .AddSingleton<VpnReporter>()
            .AddSingleton<IVpnReporter>(all => all.GetRequiredService<VpnReporter>())
            .AddSingleton<ImpactCheck>()
            .AddSingleton<GeoFileFinder>()
            .AddSingleton<DraftReader>()
            .AddSingleton<LinkTest>()
            .AddSingleton<VpnTemplateService>()
            .AddSingleton<IServedPort, ServedPort>()
            .AddSingleton<ServedConfiguration>();
        if (settings.Run is VpnRun.Child)
        {
            services.AddController(all => DataPlaneLocator.Create<NextStartCheck>(all));
        }

        return settings.Run is VpnRun.Elsewhere ? services : services
            .AddSingleton<IServiceHost>(all => settings.Run is VpnRun.Child
                ? all.GetRequiredService<DataPlaneLocator>().Client is { } dataPlane
                    ? ActivatorUtilities.CreateInstance<DataPlaneHost>(all, dataPlane)
                    : ActivatorUtilities.CreateInstance<ChildHost>(all)
                : new UnitHost(
                    settings, all.GetRequiredService<ChildLauncher>(), all.GetRequiredService<TimeProvider>(),
                    all.GetRequiredService<ILogger<UnitHost>>(), requests: UnitHost.PackageRequests))
            .AddSingleton<ConfigurationTrial>()
            .AddSingleton<ConfigApplier>()
            .AddSingleton<VersionTrial>()
            .AddSingleton<PlannerInbox>()
            .AddSingleton<EngineLog>()
            .AddController<EngineSupervisor>()
            .AddController<VpnConfigController>()
            .AddController<LocalKeyReporter>()
            .AddSingleton<IStepChecks, StepChecks>()
            .AddSingleton<IInboundConnections, InboundConnections>()
            .AddController<RestartDrain>()
            .AddController<VpnStepRunner>()
            .AddController<ServiceSteering>();
    }
}
