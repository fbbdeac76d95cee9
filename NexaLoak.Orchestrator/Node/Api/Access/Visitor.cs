using System.Reflection;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Who has sent a request, once <see cref="Gate"/> has let him in. Handlers get theirs as a parameter.</summary>
/// <param name="Name">His name, for the record of changes.</param>
/// <param name="Scopes">What he may do.</param>
internal sealed record Visitor(string Name, Scopes Scopes)
{
    /// <summary>Whether he may do what needs one of these scopes.</summary>
    public bool May(Scopes needed) => (Scopes & (needed | Scopes.Admin)) != 0;

    /// <summary>Finds who sent the request of a handler.</summary>
    public static ValueTask<Visitor?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        ArgumentNullException.ThrowIfNull(parameter);
        return ValueTask.FromResult(context.Features.Get<Visitor>());
    }
}
