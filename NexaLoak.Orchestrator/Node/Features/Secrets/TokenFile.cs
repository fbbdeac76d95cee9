using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>The token that this server was founded with.</summary>
/// <param name="Token">Reads it; <c>null</c> where no file is configured.</param>
/// <param name="TemporaryPath">The file, if it is to be deleted once the fleet stores the token.</param>
internal sealed record TokenFile(IProviderToken? Token, string? TemporaryPath = null)
{
    /// <summary>The token; <c>null</c> if there is no usable file. The DNS client reports why when it needs one.</summary>
    public async Task<string?> TryReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Token is null ? null : await Token.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
