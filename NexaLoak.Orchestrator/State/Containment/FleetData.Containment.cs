using NexaLoak.Orchestrator.Fleet.Containment;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Containment feature.
internal sealed partial record FleetData
{
    /// <summary>Which users were given which private addresses.</summary>
    public FleetContainment Containment { get; init; } = FleetContainment.None;
}
