namespace NexaLoak.Orchestrator.Features.Membership.Versions;

/// <summary>How nodes of different versions get along.</summary>
internal static class VersionServices
{
    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddVersions(this IServiceCollection services) => services
        .AddController<KindAnnouncer>()
        .AddController<CommandVersionGate>();
}
