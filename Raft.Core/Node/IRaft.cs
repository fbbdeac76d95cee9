using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node.Events;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>The application's interface to the Raft node in its process. All members are thread-safe.</summary>
public interface IRaft
{
    /// <summary>This node's ID.</summary>
    NodeId Id { get; }

    /// <summary>This node's current status; cheap to read.</summary>
    RaftStatus Status { get; }

    /// <summary>Completes when the node has stopped, and faults if an error stopped it.</summary>
    Task Completion { get; }

    /// <summary>
    /// A token that is cancelled when this node loses its current leadership; already cancelled if the node is not the leader. For
    /// leader-only work, read it once and pass it to that work.
    /// </summary>
    /// <remarks>
    /// The token is cancelled when this node learns of the loss, and another node may be the leader by then: a partitioned leader continues
    /// for up to two election timeouts. An uncancelled token therefore proves nothing; <see cref="ReadBarrierAsync"/> proves that this node
    /// was the leader after the call began. An action that two nodes must not perform at once needs a check at the target, such as the term
    /// as a fencing token. Callbacks run on the thread pool.
    /// </remarks>
    CancellationToken LeadershipToken { get; }

    /// <summary>
    /// Streams this node's events, from the start of the enumeration until <see cref="NodeStopped"/>. A subscriber that lags by more than
    /// <see cref="RaftNodeOptions.EventCapacity"/> loses the oldest events, and gets <see cref="EventsLost"/>. <see cref="Status"/> is at
    /// least as new as an event.
    /// </summary>
    IAsyncEnumerable<RaftEvent> WatchAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Replicates a command, and completes once it is durable on a majority and applied by this node's state machine. Do not modify the
    /// bytes after the call, and await the result only once. Cancellation ends the wait but not the command, whose outcome is then unknown.
    /// </summary>
    /// <exception cref="NotLeaderException">This node is not the leader; the command was certainly not applied.</exception>
    /// <exception cref="ProposalDroppedException">A limit was reached, or its version is not active; it was not applied.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <exception cref="RaftStoppedException">The node has stopped; the command was certainly not applied.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// Leadership was lost, or the node stopped or stalled, after the command was appended; it may or may not be applied.
    /// </exception>
    ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default);

    /// <summary>
    /// Proposes a command from any node; a follower forwards it to the leader. Completes once this node has applied it, so a local read
    /// sees it. It waits up to five election timeouts for a leader, and five more for the response and the local apply. If only the local
    /// apply is missing by then, the call succeeds with <see cref="ProposalResult.IsPendingLocally"/>.
    /// </summary>
    /// <remarks>The default implementation does not forward. An older leader that lacks forwarding applies the command without
    /// responding, which causes <see cref="OutcomeUnknownException"/>.</remarks>
    /// <inheritdoc cref="ProposeAsync"/>
    /// <exception cref="NotLeaderException">No leader took it in time; the command was certainly not applied.</exception>
    ValueTask<ProposalResult> ForwardAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) => ProposeAsync(command, cancellationToken);

    /// <summary>
    /// Proposes or forwards a command without reporting its outcome. Use it for commands that are repeated until the state shows them.
    /// Returns false if the command was certainly not sent, for example because no leader is known or a queue is full.
    /// </summary>
    bool TryForward(ReadOnlyMemory<byte> command);

    /// <summary>
    /// Transfers leadership without waiting for an election timeout, and completes when this node is no longer the leader. Proposals are
    /// rejected during the transfer. Cancellation ends the wait, not the transfer.
    /// </summary>
    /// <param name="target">
    /// The successor: a voter, or <see cref="NodeId.None"/> for the one that can take over the soonest. Its log and its state machine catch up first.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="NotLeaderException">This node is not the leader.</exception>
    /// <exception cref="LeadershipTransferException">
    /// There is no such voter, it does not answer, or it did not take over within an election timeout, perhaps because its state machine
    /// did not catch up.
    /// </exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default);

    /// <summary>
    /// Changes any number of members atomically, and completes when the final configuration is committed (joint consensus, Raft paper,
    /// section 6). New voters are learners until they lag by at most <see cref="RaftOptions.PromotionLag"/> entries. If one never catches
    /// up, the call waits until it is cancelled. Cancellation does not undo a step that is already in the log.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="expectedIndex">
    /// If set, the change is rejected unless <see cref="RaftStatus.ConfigurationIndex"/> has this value, which detects concurrent changes.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The resulting configuration.</returns>
    /// <exception cref="NotLeaderException">This node is not the leader; nothing was changed.</exception>
    /// <exception cref="MembershipChangeException">
    /// The change was rejected, and the message says why. Nothing was changed, unless another change intervened while new voters were
    /// catching up; they then remain learners.
    /// </exception>
    /// <exception cref="ProposalDroppedException">The mailbox is full; nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// Leadership was lost, or the node stopped, before the change was committed. The new voters may be learners by now.
    /// </exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change, ulong? expectedIndex = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Completes when this node's <see cref="IStateMachine"/> has applied everything that <paramref name="consistency"/> requires. A
    /// subsequent read of the state machine has that consistency.
    /// </summary>
    /// <exception cref="NotLeaderException">
    /// No leader is known, or the consistency is <see cref="ReadConsistency.Leader"/> and this node does not lead. During a leadership
    /// transfer, other reads wait up to five election timeouts for the new leader.
    /// Also when the read was not confirmed within five election timeouts, or this node is stalled, has diverged or is a witness.
    /// </exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RaftNode.TakeSnapshotAsync"/>
    /// <remarks>An <see cref="IRaft"/> that does not implement this fails with <see cref="NotSupportedException"/>.</remarks>
    Task<SnapshotMetadata> TakeSnapshotAsync(CancellationToken cancellationToken = default)
        => Task.FromException<SnapshotMetadata>(new NotSupportedException($"{GetType().Name} does not support snapshots on request."));
}
