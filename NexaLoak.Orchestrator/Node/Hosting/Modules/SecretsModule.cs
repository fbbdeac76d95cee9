using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Encrypted secrets in the replicated state.</summary>
internal sealed class SecretsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        CloudflareTokenFile? token = configuration.Dns.TokenFile is { } file ? new(file) : null;
        node.OnVoters(services => services.AddSecrets(configuration.DataDirectory, token), StartOrder.Secrets);
        node.OnVoters(services =>
            services.AddSingleton<IDnsTokenCheck>(all => new CloudflareTokenCheck(
                configuration.Dns,
                all.GetRequiredService<TimeProvider>()
            ))
        );
        node.OnExitNodes(services => services.AddSingleton(_ => SealKey.In(configuration.DataDirectory)));
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapSecrets();
}
