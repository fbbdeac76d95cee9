using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Features.Monitoring.Reporting;

/// <summary>What tells people of the fleet without being asked.</summary>
internal static class ReportingServices
{
    /// <summary>Registers what every server tells of itself.</summary>
    public static IServiceCollection AddAnnouncing(this IServiceCollection services) => services
        .AddController<DocumentAnnouncer>()
        .AddController<WaitTimer>()
        .AddSingleton<IStatusSource>(all => all.GetRequiredService<WaitTimer>());

    /// <summary>Registers what the leader tells of the fleet.</summary>
    public static IServiceCollection AddReporting(this IServiceCollection services) => services.AddController<FleetReporter>();
}
