using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Watches the reserves of a fleet whose nodes run their engines.</summary>
internal static class PathServices
{
    /// <summary>Registers what every server does.</summary>
    public static IServiceCollection AddPathUse(this IServiceCollection services) =>
        services.AddSingleton(all => new OfferedPaths(all.GetRequiredService<ImpactCheck>().Stable)).AddController<PathUseReporter>();

    /// <summary>Registers what only voters do.</summary>
    public static IServiceCollection AddPathReview(this IServiceCollection services) =>
        services.AddSingleton<IStatusSource, PathStatus>().AddController<PortTester>();
}
