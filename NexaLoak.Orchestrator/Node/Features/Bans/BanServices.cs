namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>How the fleet finds servers that a censor keeps from their users.</summary>
internal static class BanServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="BanOperations.MapBans"/>.</summary>
    public static IServiceCollection AddBans(this IServiceCollection services) => services
        .AddSingleton<ObservationDocument>()
        .AddSingleton<ObservationPlanReader>()
        .CheckSecretWith<ObservationPlanReader>()
        .AddSingleton<ConnectionSource>()
        .AddSingleton<ObserverAccess>()
        .AddSingleton<IObserverHost>(all => all.GetRequiredService<ObserverAccess>())
        .AddController<SpareAddressTester>()
        .AddController<ReachRounds>()
        .AddController<BanDetection>();
}
