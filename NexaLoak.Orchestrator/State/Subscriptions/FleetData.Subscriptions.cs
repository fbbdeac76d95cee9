using NexaLoak.Orchestrator.Fleet.Subscriptions;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Subscriptions feature.
internal sealed partial record FleetData
{
    /// <summary>The operator's title and support link.</summary>
    public Branding Branding { get; init; } = Branding.None;
}
