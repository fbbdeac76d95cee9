using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Detection of crashed servers and failed VPN services.</summary>
internal sealed class HealthModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddWatching(node.Configuration.Detection), StartOrder.ServiceProbes);
        node.OnVoters(services => services.AddJudging(), StartOrder.FailureDetection);
    }
}
