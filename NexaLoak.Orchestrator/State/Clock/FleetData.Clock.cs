using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Clock;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Clock feature.
internal sealed partial record FleetData
{
    /// <summary>The servers whose system clock is wrong, by name.</summary>
    public ImmutableSortedDictionary<string, ClockSkew> ClockSkews { get; init; } =
        ImmutableSortedDictionary.Create<string, ClockSkew>(StringComparer.Ordinal);
}
