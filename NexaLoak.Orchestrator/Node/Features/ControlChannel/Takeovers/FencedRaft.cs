using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;
using Raft.Core.Storage;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>The Raft node as the features see it: it has no leader while the <see cref="TakeoverFence"/> is closed. Thread-safe.</summary>
internal sealed class FencedRaft(TakeoverFence fence) : IRaft
{
    private readonly IRaft _node = fence.Unfenced;

    public NodeId Id => _node.Id;

    public RaftStatus Status =>
        _node.Status is var status && fence.IsClosed
            ? status with
            {
                Role = Role.Follower,
                Leader = NodeId.None,
                IsReady = false,
                SinceLeaderContact = null,
                Peers = [],
            }
            : status;

    public Task Completion => _node.Completion;

    // The fence opens after the start without an event, so those who wait for the leadership must keep trying until then.
    public CancellationToken LeadershipToken => fence.Successor is null ? _node.LeadershipToken : new CancellationToken(canceled: true);

    private IRaft Open => fence.IsClosed ? throw new NotLeaderException(NodeId.None) : _node;

    public IAsyncEnumerable<RaftEvent> WatchAsync(CancellationToken cancellationToken = default) => _node.WatchAsync(cancellationToken);

    public async ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) =>
        await Open.ProposeAsync(command, cancellationToken);

    /// <summary>Carries the operator's changes, which must not be acknowledged after a takeover.</summary>
    public async ValueTask<ProposalResult> ForwardAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        await ConfirmAsync(cancellationToken);
        return await Open.ForwardAsync(command, cancellationToken);
    }

    public bool TryForward(ReadOnlyMemory<byte> command) => !fence.IsClosed && _node.TryForward(command);

    /// <summary>A leader's barrier precedes each change at a provider.</summary>
    public async ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default)
    {
        await _node.ReadBarrierAsync(consistency, cancellationToken);
        if (consistency == ReadConsistency.Leader)
        {
            await ConfirmAsync(cancellationToken);
        }

        _ = Open;
    }

    public async ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default) =>
        await Open.TransferLeadershipAsync(target, cancellationToken);

    public async ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change,
        ulong? expectedIndex = null,
        CancellationToken cancellationToken = default
    ) => await Open.ChangeMembershipAsync(change, expectedIndex, cancellationToken);

    public Task<SnapshotMetadata> TakeSnapshotAsync(CancellationToken cancellationToken = default) =>
        _node.TakeSnapshotAsync(cancellationToken);

    private Task ConfirmAsync(CancellationToken cancellationToken) =>
        Status.Role == Role.Leader ? fence.ReadRecordAsync(cancellationToken) : Task.CompletedTask;
}
