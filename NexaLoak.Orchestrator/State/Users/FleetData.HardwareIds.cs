using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

// The setting for hardware IDs. The devices are in each user's traffic record.
internal sealed partial record FleetData
{
    /// <summary>Whether hardware IDs count toward device limits.</summary>
    public HardwareIdMode HardwareIdMode { get; init; }
}
