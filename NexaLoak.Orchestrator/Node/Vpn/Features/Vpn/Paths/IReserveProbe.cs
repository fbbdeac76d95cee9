using System.Net;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>The network access of <see cref="PortTester"/>.</summary>
internal interface IReserveProbe
{
    /// <summary>Whether a TCP or Hysteria2 entry's port answers at an address, within a few seconds.</summary>
    Task<bool> AnswersAsync(IPAddress address, ClientServer entry, CancellationToken cancellationToken);
}
