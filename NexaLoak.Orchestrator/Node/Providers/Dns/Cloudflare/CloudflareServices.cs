namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>Makes Cloudflare the node's DNS provider.</summary>
internal static class CloudflareServices
{
    /// <summary>Registers the provider. It needs an <see cref="IProviderToken"/>.</summary>
    public static IServiceCollection AddCloudflare(this IServiceCollection services, CloudflareSettings settings) => services
        .AddSingleton(provider => new CloudflareClient(
            new CloudflareOptions { BaseAddress = settings.Api, Token = provider.GetRequiredService<IProviderToken>() },
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<CloudflareClient>>()))
        .AddSingleton<ITextRecords>(provider => new CloudflareTextRecords(provider.GetRequiredService<CloudflareClient>(), settings))
        .AddSingleton(provider => new CloudflareServiceDomains(provider.GetRequiredService<CloudflareClient>(), settings))
        .AddSingleton<IServiceDomains>(provider => provider.GetRequiredService<CloudflareServiceDomains>())
        .AddSingleton<IDnsZones>(provider => provider.GetRequiredService<CloudflareServiceDomains>())
        .AddSingleton(provider => new DnsPropagation(
            new NameServerLookup(settings.Zone, settings.Resolver) { IsEmulated = settings.Api.IsLoopback },
            provider.GetRequiredService<IDnsZones>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<DnsPropagation>>()));
}
