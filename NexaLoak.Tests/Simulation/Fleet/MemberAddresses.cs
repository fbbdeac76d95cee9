using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The direct calls between Raft members.</summary>
internal sealed class MemberAddresses(World world) : IMemberAddresses
{
    /// <summary>The simulated log stores no addresses, so none is out of date.</summary>
    public IPEndPoint? MovedTo(NodeId member) => null;

    public Task<bool> TryAssignAsync(FleetNode member, string address, CancellationToken cancellationToken)
    {
        Server? found = world.Servers.Find(other => other.CanTalk && other.Key == member.Profile.Key && other.Addresses.Contains(address));
        found?.Process!.Get<OwnAddress>().Assign(address);
        return Task.FromResult(found is not null);
    }
}
