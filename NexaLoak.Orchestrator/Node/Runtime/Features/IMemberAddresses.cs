using System.Net;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Membership;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What Raft members tell each other of their addresses, which needs no leader. Thread-safe.</summary>
internal interface IMemberAddresses
{
    /// <summary>A member's Raft endpoint, if it differs from the one in the log.</summary>
    IPEndPoint? MovedTo(NodeId member);

    /// <summary>Has a member, which may be this node, adopt an address. False if the member does not answer there.</summary>
    Task<bool> TryAssignAsync(FleetNode member, string address, CancellationToken cancellationToken);
}
