using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>Tells the fleet of this server's IPv6 address, as long as the VPN service answers there. A censor that blocks the one address may have forgotten the other.</summary>
/// <param name="address">The address, with the port of the VPN service; <c>null</c> for a server without one.</param>
/// <param name="raft">This server.</param>
/// <param name="state">What the fleet knows.</param>
/// <param name="proposer">The way to the leader.</param>
/// <param name="time">Paces the looks.</param>
/// <param name="logger">Receives failures.</param>
internal sealed class SecondAddress(
    IPEndPoint? address, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<SecondAddress> logger)
    : Controller(time, logger)
{
    private const int FailuresUntilGone = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private int _failures = FailuresUntilGone;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _failures = address is not null && await AnswersAsync(address, cancellationToken).ConfigureAwait(false) ? 0 : _failures + 1;
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady || !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AnnounceIpv6) || fleet.NodeByRaftId(raft.Id.Value) is not { } self)
        {
            return;
        }

        string known = fleet.Ipv6.GetValueOrDefault(self.Name, "");
        string now = _failures == 0 ? address!.Address.ToString() : _failures < FailuresUntilGone ? known : "";
        if (now != known)
        {
            proposer.TryForward(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = now } });
        }
    }

    private static async Task<bool> AnswersAsync(IPEndPoint address, CancellationToken stopping)
    {
        using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        patience.CancelAfter(Interval);
        try
        {
            await socket.ConnectAsync(address, patience.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is SocketException || (error is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            return false;
        }
    }
}
