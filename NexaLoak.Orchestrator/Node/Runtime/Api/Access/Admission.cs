using Microsoft.AspNetCore.Http.Metadata;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Says of a route whom <see cref="Gate"/> lets in.</summary>
/// <param name="Read">Who may ask.</param>
/// <param name="Write">Who may change something.</param>
internal sealed record Admission(Scopes Read, Scopes Write) : IRequestSizeLimitMetadata
{
    private const long UsualBytes = 8 << 20;

    /// <summary>Whether everybody may ask who can connect, unless the configuration closes the API.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Bytes that a request may have.</summary>
    public long? MaxRequestBodySize { get; init; } = UsualBytes;
}
