using System.Net;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Probes with half-open connections, which never reach a REALITY target. The IPv4 probes detect a hung engine.</summary>
internal sealed class Ipv6Probe(HealthOptions options, TimeProvider time) : IIpv6Probe
{
    // Packet loss must not remove an address.
    private const int AttemptsAfterFailure = 8;

    /// <inheritdoc/>
    public async Task<bool> AnswersAsync(IPEndPoint target, CancellationToken cancellationToken)
    {
        return await AskAsync(cancellationToken) == ProbeResult.Success
            || await ServiceProbe.AskAnyAsync(AttemptsAfterFailure, AskAsync, cancellationToken) == ProbeResult.Success;

        Task<ProbeResult> AskAsync(CancellationToken token) =>
            ServiceProbe.AskHalfOpenAsync(target, options, time, static () => { }, token);
    }
}
