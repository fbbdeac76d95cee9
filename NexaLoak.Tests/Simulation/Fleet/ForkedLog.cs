using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The log of a voter whose standby has taken over. It is its own quorum, so it leads whenever its node runs.</summary>
internal sealed class ForkedLog(World world, Server server, ulong term, ClusterConfiguration configuration)
{
    private readonly TimeSpan _since = world.Now;

    public ulong Term => term;

    public bool Leads => server.Process is not null && configuration.Voters is [var only] && only.Value == server.RaftId;

    public RaftStatus Status =>
        new()
        {
            Id = new NodeId(server.RaftId),
            Role = Leads ? Role.Leader : Role.Follower,
            Term = term,
            Leader = Leads ? new NodeId(server.RaftId) : NodeId.None,
            IsReady = Leads,
            LeadingFor = world.Now - _since,
            LastIndex = Index,
            CommitIndex = Index,
            AppliedIndex = Index,
            Configuration = configuration,
            Peers = [.. configuration.Learners.Select(id => new PeerStatus(id, 0, 1, default, null))],
        };

    private ulong Index => server.Replica.View.AppliedIndex;

    public ProposalResult Commit(ReadOnlyMemory<byte> payload)
    {
        // A state of its own has no waiters, which would continue in the middle of this call.
        var state = new FleetState();
        Internals.ViewOf(state) = server.Replica.View;
        ReadOnlyMemory<byte> reply = state.Apply(new Entry(term, Index + 1, EntryType.Command, payload));
        Internals.ViewOf(server.Replica) = state.View;
        return new ProposalResult(term, Index, reply);
    }
}
