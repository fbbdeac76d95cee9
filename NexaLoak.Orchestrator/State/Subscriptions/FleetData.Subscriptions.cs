using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Subscriptions feature.
internal sealed partial record FleetData
{
    /// <summary>The operator's title and support link.</summary>
    public Branding Branding { get; init; } = Branding.None;

    /// <summary>How well the servers serve each network, by server name.</summary>
    public ImmutableSortedDictionary<string, ServerQuality> Quality { get; init; } =
        ImmutableSortedDictionary.Create<string, ServerQuality>(StringComparer.Ordinal);

    /// <summary>That of one server.</summary>
    public ServerQuality QualityOf(string server) => Quality.GetValueOrDefault(server, ServerQuality.None);
}
