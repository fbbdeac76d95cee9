using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Webhooks;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Webhooks feature.
internal sealed partial record FleetData
{
    /// <summary>The receivers of user events, by name.</summary>
    public ImmutableSortedDictionary<string, Webhook> Webhooks { get; init; } =
        ImmutableSortedDictionary.Create<string, Webhook>(StringComparer.Ordinal);
}
