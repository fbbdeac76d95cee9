using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>What a voter does for servers that don't vote.</summary>
internal static class LinkServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="FleetPort.MapLink"/> and <see cref="JoinOperations.MapJoining"/>.</summary>
    public static IServiceCollection AddLink(this IServiceCollection services, LinkSite site)
    {
        services.AddGrpc();
        return services
            .AddSingleton(site)
            .AddSingleton<MajorityWatch>()
            .AddSingleton<JoinTokens>()
            .AddSingleton<IJoinTokens>(all => all.GetRequiredService<JoinTokens>())
            .AddSingleton<JoinDesk>()
            .AddSingleton<SessionHost>()
            .AddSingleton<BootstrapService>()
            .AddSingleton<AdmissionDesk>()
            .AddSingleton<LogWishes>()
            .AddSingleton<LogService>()
            .AddSingleton<PackageDesk>()
            .AddSingleton<PackageDownload>()
            .AddSingleton<SubscriptionRelay>()
            .AddSingleton<LinkService>()
            .AddTakeovers()
            .AddController<Admitting.ReplacedVoterController>()
            .AddController<VoterDiscoveryController>();
    }
}
