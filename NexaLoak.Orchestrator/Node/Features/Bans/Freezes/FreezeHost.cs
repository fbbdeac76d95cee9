using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>This server's kernel and Xray.</summary>
internal sealed class FreezeHost(
    FreezeTracker tracker,
    IServiceProvider services,
    VpnSite site,
    TimeProvider time,
    ILogger<ProbeRelay> logger
) : IFreezeHost
{
    // Only a node that runs its engine has these services.
    private OpenSessions Sessions => services.GetRequiredService<OpenSessions>();

    private PaddingCredits Credits => services.GetRequiredService<TrafficMeter>().Padding;

    private FrozenRefunds Refunds => field ??= new FrozenRefunds(tracker, Sessions.List, Credits);

    /// <inheritdoc/>
    public List<TcpConnection> ReadFrozen(Func<int, bool> isPublicPort)
    {
        List<TcpConnection> frozen = TcpTable.ReadFrozen(isPublicPort);
        Refunds.Add(frozen);
        return frozen;
    }

    /// <inheritdoc/>
    public IDisposable StartRelay(Action<Task> watch, CancellationToken cancellationToken)
    {
        var listener = new TcpListener(ProbeRoute.Relay);
        try
        {
            listener.Start();
            watch(AcceptAsync(listener, watch, cancellationToken));
            return listener;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<bool> TryRouteAsync(bool isRelayed) =>
        File.Exists(site.UsersSocket)
        && await EngineBalancers.TryOverrideAsync(site.UsersSocket, ProbeRoute.Tag, isRelayed ? ProbeRoute.RelayTag : "")
        && await EngineBalancers.TryOverrideAsync(site.UsersSocket, ReserveDelay.Tag, isRelayed ? ReserveDelay.RelayTag : "");

    private async Task AcceptAsync(TcpListener listener, Action<Task> watch, CancellationToken cancellationToken)
    {
        var padder = new ProbePadder(tracker, new ProbeOwners(Sessions.List, time), Credits);
        var relay = new ProbeRelay(
            new UnixDomainSocketEndPoint($"\0{ProbeRoute.SocketName(site.LocalId)}"),
            padder.BeginAsync,
            time,
            logger
        );
        while (true)
        {
            Socket connection = await listener.AcceptSocketAsync(cancellationToken);
            connection.NoDelay = true;
            watch(relay.ServeAsync(connection, cancellationToken));
        }
    }
}
