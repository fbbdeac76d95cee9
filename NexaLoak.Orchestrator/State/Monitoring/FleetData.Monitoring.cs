using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Monitoring feature.
internal sealed partial record FleetData
{
    /// <summary>The latest host metrics, by server name.</summary>
    public ImmutableSortedDictionary<string, ServerVitals> Vitals { get; init; } =
        ImmutableSortedDictionary.Create<string, ServerVitals>(StringComparer.Ordinal);

    /// <summary>The latest speed tests, by server name.</summary>
    public ImmutableSortedDictionary<string, SpeedTest> Speeds { get; init; } =
        ImmutableSortedDictionary.Create<string, SpeedTest>(StringComparer.Ordinal);
}
