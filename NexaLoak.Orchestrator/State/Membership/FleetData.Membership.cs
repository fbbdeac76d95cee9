using NexaLoak.Orchestrator.Fleet.Membership.Leadership;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Membership feature.
internal sealed partial record FleetData
{
    /// <summary>Which external services each voter can use.</summary>
    public ProviderAccess ProviderAccess { get; init; } = ProviderAccess.None;
}
