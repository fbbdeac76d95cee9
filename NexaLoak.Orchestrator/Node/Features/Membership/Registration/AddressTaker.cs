using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Registration;

/// <summary>Has the system add the address that the fleet has rented for this server to its network interface.</summary>
internal sealed class AddressTaker(
    string dataDirectory, ILocalAddresses machine, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<AddressTaker> logger)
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

        if (!LocalAddresses.Contain(machine.Read(), IPAddress.Parse(next)))
        {
            _requests.Ask(next);
        }
        else if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.MoveServers))
        {
            // Until an upgrade is finished, the leader cannot move the server.
            proposer.TryForward(new Command { TakeAddress = new TakeAddress { Address = next } });
        }

        return Task.CompletedTask;
    }
}
