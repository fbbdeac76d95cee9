using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>The fleet's secrets, on a server that votes.</summary>
internal static class SecretServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="SecretOperations.MapSecrets"/>.</summary>
    public static IServiceCollection AddSecrets(this IServiceCollection services, string dataDirectory, TokenFile tokenFile) => services
        .AddSingleton(tokenFile)
        .AddSingleton<IProviderToken, ProviderToken>()
        .AddSingleton(_ => SealKey.In(dataDirectory))
        .AddSingleton<SecretStore>()
        .AddSingleton<IFleetSecrets, FleetSecretBox>()
        .AddSingleton<IDomainCertificate>(all => all.GetRequiredService<SecretStore>())
        .AddSingleton<ISecretSealer, FleetSecretBox>()
        .AddSingleton<IRevisionSecrets>(all => all.GetRequiredService<SecretStore>())
        .AddSingleton<IStateKeyBoxes>(all => all.GetRequiredService<SecretStore>())
        .AddController<FleetTokenMarker>()
        .AddController<StateKeyController>()
        .AddController<TokenSharer>();
}
