using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The direct calls between Raft members.</summary>
internal sealed class MemberAddresses(ServerNetwork network) : IMemberAddresses
{
    /// <summary>The simulated log stores no addresses, so none is out of date.</summary>
    public IPEndPoint? MovedTo(NodeId member) => null;

    public Task<bool> TryAssignAsync(FleetNode member, string address, CancellationToken cancellationToken)
    {
        Server? found = network.Reach(member, address);
        found?.Process!.Address.Assign(address);
        found?.IsUnlocated = false;
        return Task.FromResult(found is not null);
    }
}
