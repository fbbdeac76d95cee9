using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>The caller of a request, as <see cref="Gate"/> has authenticated it.</summary>
/// <param name="Name">The name in the audit log.</param>
/// <param name="Scopes">What the caller may do.</param>
internal sealed record Principal(string Name, Scopes Scopes)
{
    /// <summary>The caller of an open route that has sent no token.</summary>
    public static Principal Anonymous { get; } = new("anonymous", Scopes.None);

    /// <summary>The token that the caller has sent, if any.</summary>
    public ApiToken? Token { get; init; }

    /// <summary>Whether the request came from the admin URL, or has a token that was created there or for it.</summary>
    public bool IsRemote { get; init; }

    /// <summary>Whether the caller has one of these scopes.</summary>
    public bool May(Scopes needed) => (Scopes & (needed | Scopes.Admin)) != 0;
}
