using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Connects to this server's engine with given links, whatever its running config says.</summary>
internal interface IHeldLinkCheck
{
    /// <summary>One result for each link that can be checked, under its title. Their host is an IP address.</summary>
    Task<IReadOnlyList<EndToEndResult>> RunAsync(IReadOnlyList<ClientServer> links, CancellationToken cancellationToken);
}
