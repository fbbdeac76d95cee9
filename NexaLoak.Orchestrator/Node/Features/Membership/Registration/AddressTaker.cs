using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>
/// Takes the address that the fleet has rented for this server, whose old one is blocked. The system has to add it to its network interface, which a node may not do itself: it writes the address
/// down, and a service of the system's follows.
/// </summary>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="raft">This server.</param>
/// <param name="state">What the fleet knows.</param>
/// <param name="proposer">The way to the leader.</param>
/// <param name="time">Paces the looks.</param>
/// <param name="logger">Receives failures.</param>
internal sealed class AddressTaker(
    string dataDirectory, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<AddressTaker> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private readonly AddressRequests _requests = new(dataDirectory, time);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady || fleet.NodeByRaftId(raft.Id.Value) is not { } self || fleet.Machines.Of(self.Name) is not Machine { NextAddress: { Length: > 0 } next })
        {
            return Task.CompletedTask;
        }

        if (IsHere(next))
        {
            proposer.TryForward(new Command { TakeAddress = new TakeAddress { Address = next } });
        }
        else
        {
            _requests.Ask(next);
        }

        return Task.CompletedTask;
    }

    private static bool IsHere(string address)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(address), 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
