using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Secrets feature.
internal sealed partial record FleetData
{
    /// <summary>What compromised servers held. It is shared between states: change only a clone.</summary>
    public LeaksRecord Leaks { get; init; } = new();
}
