using System.Text.Json;

namespace NexaLoak.Orchestrator.Providers.Certificates.Acme;

/// <summary>What an authority answers.</summary>
/// <param name="Location">Where the thing is that was made; empty for none.</param>
/// <param name="Content">The answer as a text.</param>
internal sealed record AcmeAnswer(string Location, string Content)
{
    /// <summary>The same as JSON.</summary>
    /// <exception cref="JsonException">It is something else.</exception>
    public JsonElement Body => JsonElement.Parse(Content);
}
