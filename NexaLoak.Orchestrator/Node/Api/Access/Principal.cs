using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>The caller of a request, as <see cref="Gate"/> has authenticated it.</summary>
/// <param name="Name">The name in the audit log.</param>
/// <param name="Scopes">What the caller may do.</param>
internal sealed record Principal(string Name, Scopes Scopes)
{
    /// <summary>The caller of an open route that has sent no token.</summary>
    public static Principal Anonymous { get; } = new("anonymous", Scopes.None);

    /// <summary>Whether the caller has one of these scopes.</summary>
    public bool May(Scopes needed) => (Scopes & (needed | Scopes.Admin)) != 0;
}
