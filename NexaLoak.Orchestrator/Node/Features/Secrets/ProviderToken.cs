using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>The DNS provider's token: the fleet's, and before it has one that of this server's own file.</summary>
/// <param name="store">The fleet's secrets.</param>
/// <param name="file">The file, where one is configured.</param>
internal sealed class ProviderToken(SecretStore store, TokenFile file) : IProviderToken
{
    private const string Fleet = "the fleet's secret " + SecretNames.Cloudflare;

    /// <inheritdoc/>
    public string Source => store.Read(SecretNames.Cloudflare) is not null ? Fleet : Fallback?.Source ?? Fleet;

    // The node has deleted a temporary file itself, so its absence is not what the operator has to repair.
    private IProviderToken? Fallback =>
        file.TemporaryPath is { } path && store.Has(SecretNames.Cloudflare) && !File.Exists(path) ? null : file.Token;

    /// <inheritdoc/>
    public async Task<string> ReadAsync(CancellationToken cancellationToken) => store.Read(SecretNames.Cloudflare)
        ?? (Fallback is not { } token
            ? throw new InvalidDataException($"the fleet has no secret {SecretNames.Cloudflare} that this server can read. Set it with 'nexaloak secrets set {SecretNames.Cloudflare}'")
            : await token.ReadAsync(cancellationToken));
}
