using System.Net;
using Raft.Core.Membership;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>One member of the cluster, as every node's configuration lists it.</summary>
/// <param name="Name">The node's name, unique in the cluster.</param>
/// <param name="Id">The node's Raft id.</param>
/// <param name="Raft">Where the others reach its Raft port.</param>
internal sealed record MemberConfiguration(string Name, NodeId Id, IPEndPoint Raft)
{
    /// <summary>Where servers that don't vote reach it; <c>null</c> when it takes none.</summary>
    public IPEndPoint? Fleet { get; init; }

    /// <summary>Whether it joined a fleet that was there: it is no founder, and votes only once the fleet wants that.</summary>
    public bool IsJoined { get; init; }

    /// <summary>The same as the transport takes it.</summary>
    public string RaftAddress => $"https://{Raft}";

    /// <summary>The Raft address in the file. It stays when the member moves, so that all founders begin with the same log.</summary>
    public string SeedAddress { get; } = $"https://{Raft}";
}
