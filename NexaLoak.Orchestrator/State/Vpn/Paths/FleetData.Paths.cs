using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;

namespace NexaLoak.Orchestrator.Fleet;

internal sealed partial record FleetData
{
    /// <summary>What is known about each server's reserves, by the server's name.</summary>
    public ImmutableSortedDictionary<string, ServerPaths> Paths { get; init; } =
        ImmutableSortedDictionary.Create<string, ServerPaths>(StringComparer.Ordinal);

    /// <summary>The same for one server.</summary>
    public ServerPaths PathsOf(string server) => Paths.GetValueOrDefault(server, ServerPaths.None);
}
