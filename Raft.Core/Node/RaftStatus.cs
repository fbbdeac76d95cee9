using System.Text.Json.Serialization;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>A node's view of itself and, on the leader, of the others. Immutable. The indices may be a moment newer than the rest.</summary>
[JsonConverter(typeof(RaftStatusJsonConverter))]
public sealed record RaftStatus
{
    /// <summary>This node.</summary>
    public required NodeId Id { get; init; }

    /// <summary>This node's role.</summary>
    public required Role Role { get; init; }

    /// <summary>This node's current term.</summary>
    public required ulong Term { get; init; }

    /// <summary>The leader of <see cref="Term"/> as far as known.</summary>
    public required NodeId Leader { get; init; }

    /// <summary>How long this node has been the leader in <see cref="Term"/>; zero if it is not the leader.</summary>
    public TimeSpan LeadingFor { get; init; }

    /// <summary>Time since this node last led or heard from a leader; <c>null</c> if it has done neither since it started.</summary>
    public TimeSpan? SinceLeaderContact { get; init; }

    /// <summary>
    /// A write has been pending for <see cref="RaftNodeOptions.MaxWriteStallTicks"/>. The node does not lead until it completes.
    /// </summary>
    public bool IsStorageStalled { get; init; }

    /// <summary>
    /// A call of the state machine has run for <see cref="RaftNodeOptions.MaxApplyStallTicks"/>. Until it returns, the node does not
    /// campaign, and a leader transfers leadership to any member that has applied more.
    /// </summary>
    public bool IsStateMachineStalled { get; init; }

    /// <summary>
    /// This node can serve: it has a leader, and has applied everything that was committed when it found that leader. False while it
    /// catches up, rejoins, awaits a checksum comparison after a restart, or stops, and while its state machine, storage or replication is
    /// stalled. <see cref="RaftReadiness.WhenReadyAsync"/> waits for it.
    /// </summary>
    public bool IsReady { get; init; }

    /// <summary>This node knows that the cluster has removed it. It receives no entries, and neither votes nor campaigns.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The ID of the bootstrap, restore or recovery that began this cluster; 0 while it has none.</summary>
    public ulong ClusterIdentity { get; init; }

    /// <summary>The ID of this node's storage (<see cref="Storage.IRaftStorage.StorageId"/>).</summary>
    public ulong StorageId { get; init; }

    /// <summary>
    /// This node leads, and within the last election timeout its state machine was so far behind that it refused commands.
    /// </summary>
    public bool IsOverloaded { get; init; }

    /// <summary>The leader has committed entries that this node lacks, and none has arrived for five election timeouts.</summary>
    public bool IsReplicationStalled { get; init; }

    /// <summary>This node has lost data. It neither votes nor counts toward a quorum until it has caught up and is readmitted.</summary>
    public bool IsRejoining { get; init; }

    /// <summary>Other members that are known to have lost data and are not readmitted yet, in ascending order.</summary>
    public IReadOnlyList<NodeId> RejoiningMembers { get; init; } = [];

    /// <summary>
    /// The initial members that must respond before this empty node bootstraps (<see cref="RaftNodeOptions.WaitForAllFounders"/>), in
    /// ascending order.
    /// </summary>
    public IReadOnlyList<NodeId> AwaitedFounders { get; init; } = [];

    /// <summary>Names a node that this one refuses for its different history, and says what to do; <c>null</c> if there is none.</summary>
    public string? IdentityConflict { get; init; }

    /// <summary>
    /// This replica's <see cref="StateMachine.IStateChecksum"/> differs from the majority's. It is not ready, serves no reads and does not
    /// lead, also after a restart, until a later comparison agrees. Also true if it has not reproduced the acknowledged state after its
    /// start; <see cref="RaftHealth"/> then says what differs.
    /// </summary>
    public bool IsStateDiverged { get; init; }

    /// <summary>The replicas' checksums differ, and none has a majority. No replica stops because of it.</summary>
    public bool IsStateDisputed { get; init; }

    /// <summary>On a leader, the other members whose checksum differs from the majority's, in ascending order.</summary>
    public IReadOnlyList<NodeId> DivergedMembers { get; init; } = [];

    /// <summary>The newest <see cref="StateMachine.IVersionedStateMachine"/> version that this node knows to be activated.</summary>
    public int ActiveVersion { get; init; } = 1;

    /// <summary>
    /// Names each <see cref="Leading.LeaderWork"/> that is failing on this leader, or has outlived its leadership; <c>null</c> if none has.
    /// </summary>
    public string? LeaderWorkFailure { get; init; }

    /// <summary>Where leader work reports its failures. The status carries it through any wrapper of <see cref="IRaft"/>.</summary>
    internal Leading.LeaderWorkMonitor? WorkMonitor { get; init; }

    /// <summary>What the replica has not reproduced since its start, and the remedy.</summary>
    internal string? StateRefusal { get; init; }

    /// <summary>The members or the checksum in which the replica differs from the majority.</summary>
    internal string? StateDifference { get; init; }

    /// <summary>The replica has restarted, and its checksum has not been compared with the others' yet.</summary>
    internal bool AwaitsComparison { get; init; }

    /// <summary>The <see cref="IdentityConflict"/> is with the leader that this node follows.</summary>
    internal bool HasDiverged { get; init; }

    /// <summary>An entry has waited for several election timeouts to be received, committed or applied.</summary>
    internal bool IsApplyDelayed { get; init; }

    /// <summary>The index of the last entry in this node's log.</summary>
    public required ulong LastIndex { get; init; }

    /// <summary>The highest index of this node's log that is known to be committed.</summary>
    public required ulong CommitIndex { get; init; }

    /// <summary>The highest commit index that a leader has reported. It exceeds <see cref="CommitIndex"/> while this node lags.</summary>
    public ulong LeaderCommitIndex { get; init; }

    /// <summary>The highest index that this node's state machine has applied.</summary>
    public required ulong AppliedIndex { get; init; }

    /// <summary>The current configuration.</summary>
    public required ClusterConfiguration Configuration { get; init; }

    /// <summary>The index of the entry that holds <see cref="Configuration"/>; 0 if there is none.</summary>
    public ulong ConfigurationIndex { get; init; }

    /// <summary>The index up to which the log is compacted.</summary>
    public ulong BaseIndex { get; init; }

    /// <summary>The last entry in this node's newest snapshot; 0 when there is none.</summary>
    public ulong SnapshotIndex { get; init; }

    /// <summary>The number of consecutive snapshots that failed. The log grows until one succeeds.</summary>
    public int SnapshotFailures { get; init; }

    /// <summary>Why the last snapshot could not be taken; <c>null</c> when it could, or none was due yet.</summary>
    public Exception? SnapshotFailure { get; init; }

    /// <summary>The other members in ascending order of id; empty unless this node leads.</summary>
    public IReadOnlyList<PeerStatus> Peers { get; init; } = [];

    /// <summary>A graceful stop has begun. The node is not ready, but serves calls until <see cref="IsStopped"/>.</summary>
    public bool IsStopping { get; init; }

    /// <summary>The node has stopped, on request or because of <see cref="Failure"/>.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The error that stopped the node; <c>null</c> if there was none.</summary>
    public Exception? Failure { get; init; }
}
