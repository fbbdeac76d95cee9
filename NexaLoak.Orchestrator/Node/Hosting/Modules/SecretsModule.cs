using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Encrypted secrets in the replicated state.</summary>
internal sealed class SecretsModule : IFeatureModule
{
    private const string PackageToken = $"{PackageLayout.ConfigurationDirectory}/{FleetFolder.TokenFile}";

    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;

        // A file elsewhere may serve other programs too, and one of several founders needs its file again after it has lost its data.
        bool isTemporary = configuration is { Dns.TokenFile: PackageToken, Members.Count: 1 };
        TokenFile token = new(
            configuration.Dns.TokenFile is { } file ? new CloudflareTokenFile(file) : null,
            isTemporary ? PackageToken : null
        );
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
