using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What the fleet keeps sealed for its voters. Thread-safe.</summary>
internal interface IFleetSecrets
{
    /// <summary>A secret; <c>null</c> when there is none, or this server can't read it.</summary>
    string? Read(string name);

    /// <summary>Gives the fleet a secret, or another one in its place; an empty one has it forgotten.</summary>
    /// <exception cref="OperatorException">The fleet does not take it.</exception>
    Task SetAsync(string name, string text, string author, CancellationToken cancellationToken);

    /// <summary>Sets a secret, unless it has changed since <paramref name="basis"/>.</summary>
    /// <exception cref="OperatorException">It has changed, or the fleet does not take it.</exception>
    Task ReplaceAsync(FleetData basis, string name, string text, string author, CancellationToken cancellationToken);
}
