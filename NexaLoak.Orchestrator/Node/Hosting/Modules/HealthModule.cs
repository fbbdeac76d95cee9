using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Detection of crashed servers and failed VPN services.</summary>
internal sealed class HealthModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddWatching(node.Configuration.Detection), StartOrder.ServiceProbes);
        node.OnEveryNode(services => services.AddSingleton<IStatusSource>(new RecoveryDelays(node.Configuration.Detection)));
        node.OnEveryNode(services => services.AddIpv6Probes(node.Configuration.Ipv6), StartOrder.Addresses);
        node.OnVoters(services => services.AddJudging(), StartOrder.FailureDetection);
        node.OnEveryNode(services => services.AddSingleton(node.Configuration.Detection.Checks).AddController<CheckReporter>());
        if (node.Configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            NodeConfiguration configuration = node.Configuration;
            var site = new CheckSite(configuration.Dns.Domain, configuration.Detection.Checks.TargetsFor(configuration.Address));
            node.OnEveryNode(services => services.AddEngineChecks(site));
            node.OnVoters(services => services.AddPortTests());
        }
    }
}
