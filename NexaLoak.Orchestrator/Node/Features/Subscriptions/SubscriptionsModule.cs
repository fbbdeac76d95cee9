using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>The client profiles that users download.</summary>
internal sealed class SubscriptionsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddSingleton<ServerWays>().AddSingleton<ServerAssignment>());
        node.OnVoters(services => services.AddSingleton<ISubscriptions, SubscriptionDesk>());
        node.OnExitNodes(services => services.AddSingleton(new SubscriptionCache()).AddSingleton<ISubscriptions, ExitSubscriptions>());
        if (node.Configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            node.OnEveryNode(services => services.AddController<SubscriptionGate>(), StartOrder.SubscriptionListener);
        }
    }
}
