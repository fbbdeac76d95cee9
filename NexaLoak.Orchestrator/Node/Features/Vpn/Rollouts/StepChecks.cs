using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>
/// Checks this server before and after a change. The end-to-end check follows the config to any port, so <c>vpn.port</c>, which the
/// other servers probe, is checked separately.
/// </summary>
internal sealed class StepChecks(
    VpnSettings settings,
    VpnSite site,
    VpnConfigurator configurator,
    FleetState state,
    IEndToEndCheck? endToEnd = null
)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Runs all checks once.</summary>
    public async Task<CheckResults> RunAsync(CancellationToken cancellationToken) =>
        new(await CheckPortAsync(cancellationToken), endToEnd is null ? [] : await endToEnd.RunAsync(cancellationToken));

    private async Task<string> CheckPortAsync(CancellationToken cancellationToken)
    {
        // A server behind a cloud's NAT may not reach its own public address.
        var address = IPAddress.Parse(configurator.AddressIn(state.View.Fleet));
        bool isLocal = IPAddress.IsLoopback(address) || site.Machine().Contains(address);
        var endpoint = new IPEndPoint(isLocal ? address : IPAddress.Loopback, settings.Port);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, timeout.Token);
            return "";
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return $"port {settings.Port} (vpn.port) accepts no connection";
        }
    }
}
