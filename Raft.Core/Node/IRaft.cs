using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node.Events;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>What an application sees of the Raft node that runs in its process. All members are safe to call from any thread.</summary>
public interface IRaft
{
    /// <summary>This node.</summary>
    NodeId Id { get; }

    /// <summary>The newest view of this node; cheap to read.</summary>
    RaftStatus Status { get; }

    /// <summary>Completes when the node has stopped, and faults if an error stopped it.</summary>
    Task Completion { get; }

    /// <summary>
    /// A token for the leadership that this node has now, cancelled when that is lost; already cancelled when the node does not lead. For work that only a
    /// leader does: take it once, and give it to that work.
    /// </summary>
    /// <remarks>
    /// The token is cancelled when this node learns of its loss, and another may lead by then: one that is cut off from the others goes on
    /// for up to two election timeouts. A token that is not cancelled proves nothing; <see cref="ReadBarrierAsync"/> proves that this node
    /// led after it was called. What must not be done by two nodes at once needs a check where it is done, such as the term as a fencing
    /// token. Callbacks run on the thread pool.
    /// </remarks>
    CancellationToken LeadershipToken { get; }

    /// <summary>
    /// Streams this node's events, from the start of the enumeration until <see cref="NodeStopped"/>. A subscriber that lags by more than
    /// <see cref="RaftNodeOptions.EventCapacity"/> loses the oldest events, and gets <see cref="EventsLost"/>. <see cref="Status"/> is at
    /// least as new as an event.
    /// </summary>
    IAsyncEnumerable<RaftEvent> WatchAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Replicates a command and completes once it is durable on a majority and applied by this node's state machine. The caller does not
    /// change the bytes after the call, and awaits the result once. Cancellation ends the wait, not the command, whose outcome is then unknown.
    /// </summary>
    /// <exception cref="NotLeaderException">This node does not lead; the command was certainly not applied.</exception>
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
    /// Hands leadership over without the wait for an election timeout, and completes when this node leads no more. Meanwhile it refuses proposals.
    /// Cancellation ends the wait, not the attempt.
    /// </summary>
    /// <param name="target">
    /// The successor: a voter, or <see cref="NodeId.None"/> for the one that can take over the soonest. Its log and its state machine catch up first.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="NotLeaderException">This node does not lead.</exception>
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
    /// <param name="expectedIndex">Refuse unless <see cref="RaftStatus.ConfigurationIndex"/> is this: nobody has changed what the caller saw.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The configuration that is in force then.</returns>
    /// <exception cref="NotLeaderException">This node does not lead; nothing was changed.</exception>
    /// <exception cref="MembershipChangeException">
    /// The change was refused; nothing was changed, unless another change came while new voters caught up: they are learners then. The message says why.
    /// </exception>
    /// <exception cref="ProposalDroppedException">The mailbox is full; nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// Leadership was lost, or the node stopped, before the change was committed. The new voters may be learners by now.
    /// </exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change, ulong? expectedIndex = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Completes when this node's <see cref="IStateMachine"/> holds everything that <paramref name="consistency"/> asks for. A read of the
    /// state machine after that has the named consistency.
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
        => Task.FromException<SnapshotMetadata>(new NotSupportedException($"{GetType().Name} takes no snapshots on request."));
}
