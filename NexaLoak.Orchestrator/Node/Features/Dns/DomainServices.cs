namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>What keeps the service's domain in line with the fleet.</summary>
internal static class DomainServices
{
    /// <summary>Registers the feature. It needs a DNS provider.</summary>
    public static IServiceCollection AddDomain(this IServiceCollection services, string cluster, int mostPublished) => services
        .AddSingleton(new ReconcilerOptions { Cluster = cluster, MostPublished = mostPublished })
        .AddController<DomainAccess>()
        .AddSingleton<IProviderProbe, DnsProbe>()
        .AddSingleton<NewNameCheck>()
        .AddSingleton<CdnWarnings>()
        .AddSingleton<NameImpact>()
        .AddSingleton<DnsNameService>()
        .AddSingleton<AdminNameService>()
        .AddSingleton<IAdminUrl>(all => all.GetRequiredService<AdminNameService>())
        .AddController<NameAnnouncer>()
        .AddController<NameRollout>()
        .AddController<Reconciler>()
        .AddController<ZoneStatusController>();
}
