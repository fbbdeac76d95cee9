using System.Net;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>The network access of <see cref="Ipv6Prober"/>.</summary>
internal interface IIpv6Probe
{
    /// <summary>Whether a port accepts connections from this server.</summary>
    Task<bool> AnswersAsync(IPEndPoint target, CancellationToken cancellationToken);
}
