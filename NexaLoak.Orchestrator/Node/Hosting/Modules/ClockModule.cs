using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Clock;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>One time for the whole fleet.</summary>
internal sealed class ClockModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddController<ClockSynchronizer>());
        node.OnVoters(services => services.AddController<TimeCorrector>());
    }
}
