using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// What others may see of the node, published by its loop. What changes with every turn or tick is published apart, without an allocation.
public sealed partial class RaftNode
{
    private readonly Dictionary<NodeId, long> _contacts = [];
    private readonly Dictionary<NodeId, long> _responses = [];
    private readonly PeerTable _peerTable;
    private long? _leaderSince;
    private long _leadingSince;
    private long _leaderContact;
    private bool _heardOfLeader;
    private ulong _lastIndex;
    private ulong _commitIndex;
    private ulong _leaderCommitIndex;
    private volatile RaftStatus _view;

    /// <inheritdoc/>
    public RaftStatus Status
    {
        get
        {
            // In this order, and published in the opposite one, so that applied <= committed <= last holds in what is seen.
            ulong applied = _apply.Applied;
            ulong committed = Volatile.Read(ref _commitIndex);
            ulong leaderCommitted = Volatile.Read(ref _leaderCommitIndex);
            ulong? tail = Tail;
            RaftStatus view = _view;
            bool isStopped = _completion.Task.IsCompleted;
            return view with
            {
                LeadingFor = view.Role == Role.Leader ? _time.GetElapsedTime(Volatile.Read(ref _leadingSince)) : TimeSpan.Zero,
                Peers = view.Role == Role.Leader ? _peerTable.Look() : [],
                SinceLeaderContact = Volatile.Read(ref _heardOfLeader) ? _time.GetElapsedTime(Volatile.Read(ref _leaderContact)) : null,
                LastIndex = Volatile.Read(ref _lastIndex),
                CommitIndex = committed,
                LeaderCommitIndex = leaderCommitted,
                AppliedIndex = applied,
                IsReady = applied >= tail && !isStopped && _failure is null && !_isStopAnnounced
                    && view is { IsStateMachineStalled: false, IsStorageStalled: false, IsReplicationStalled: false }
                    && view is { IsRemoved: false, IsRejoining: false, IsStateDiverged: false, AwaitsComparison: false }
                    && _guard?.Doubt is null,
                AwaitedFounders = _identity?.Poll.Awaited ?? [],
                LeaderWorkFailure = _workMonitor.Summarize(leads: view.Role == Role.Leader),
                Failure = _failure,
                ActiveVersion = _versions.Active,
                IsStopping = _isStopAnnounced,
                IsStopped = isStopped,
            };
        }
    }

    private void OnContact(in Message message)
    {
        NodeId peer = message.From;
        if (!_core.Configuration.Contains(peer))
        {
            return;
        }

        long now = _time.GetTimestamp();
        _contacts[peer] = now;
        if (message.Term == _core.Term
            && message.Type is MessageType.AppendResponse or MessageType.HeartbeatResponse or MessageType.SnapshotResponse)
        {
            _responses[peer] = now;
        }

        NoticeReachable(peer);
        if (peer == _core.Leader)
        {
            OnLeaderContact(now);
        }
    }

    private void OnLeaderContact(long now)
    {
        Volatile.Write(ref _leaderContact, now);
        Volatile.Write(ref _heardOfLeader, true);
    }

    private void Publish(bool refreshPeers)
    {
        Volatile.Write(ref _lastIndex, _core.LastLogId.Index);
        Volatile.Write(ref _leaderCommitIndex, _core.LeaderCommitIndex);
        Volatile.Write(ref _commitIndex, _core.CommitIndex);
        if (refreshPeers)
        {
            PublishView();
        }
    }

    private void PublishView()
    {
        if (_core.Role == Role.Leader)
        {
            OnLeaderContact(_time.GetTimestamp());
        }

        _peerTable.Update(_core, _contacts, _responses);
        if (_leaderSince is { } since)
        {
            // Before the view that says so. One that still says it afterwards finds the old time.
            Volatile.Write(ref _leadingSince, since);
        }

        if (!IsCurrent(_view))
        {
            _view = CreateView();
        }
    }

    private bool IsCurrent(RaftStatus view)
        => view.Role == _core.Role && view.Term == _core.Term && view.Leader == _core.Leader
            && view.IsStorageStalled == IsStorageStalled && view.IsStateMachineStalled == IsStateMachineStalled && view.IsRemoved == _isRemoved
            && ReferenceEquals(view.Configuration, _isRemoved ? _core.KnownMembers : _core.Configuration) && view.ConfigurationIndex == _core.ConfigurationIndex
            && view.BaseIndex == _core.LogBase.Index && view.SnapshotIndex == (_core.Snapshot?.Id.Index ?? 0)
            && view.ClusterIdentity == (_identity?.Own.Cluster.Id ?? 0) && view.IsRejoining == _core.IsRejoining
            && view.IsReplicationStalled == IsReplicationStalled && view.IsApplyDelayed == IsApplyDelayed
            && view.IsStateDiverged == _core.IsStateDiverged && view.IsStateDisputed == IsStateDisputed
            && ReferenceEquals(view.DivergedMembers, _divergedMembers) && view.AwaitsComparison == AwaitsComparison
            && ReferenceEquals(view.StateRefusal, _stateRefusal) && ReferenceEquals(view.StateDifference, _checksums?.Replica.Difference)
            && view.IsOverloaded == IsOverloaded && view.HasDiverged != _core.DivergentLeader.IsNone
            && ReferenceEquals(view.RejoiningMembers, _rejoiningMembers) && ReferenceEquals(view.IdentityConflict, IdentityConflict)
            && view.SnapshotFailures == _snapshotFailures && ReferenceEquals(view.SnapshotFailure, _snapshotFailure);

    private RaftStatus CreateView()
        => new()
        {
            Id = Id,
            WorkMonitor = _workMonitor,
            Role = _core.Role,
            Term = _core.Term,
            Leader = _core.Leader,
            IsStorageStalled = IsStorageStalled,
            IsStateMachineStalled = IsStateMachineStalled,
            IsRemoved = _isRemoved,
            IsOverloaded = IsOverloaded,
            IsReplicationStalled = IsReplicationStalled,
            IsApplyDelayed = IsApplyDelayed,
            ClusterIdentity = _identity?.Own.Cluster.Id ?? 0,
            StorageId = _storage.StorageId,
            IsRejoining = _core.IsRejoining,
            RejoiningMembers = _rejoiningMembers,
            IdentityConflict = IdentityConflict,
            IsStateDiverged = _core.IsStateDiverged,
            IsStateDisputed = IsStateDisputed,
            AwaitsComparison = AwaitsComparison,
            StateRefusal = _stateRefusal,
            StateDifference = _checksums?.Replica.Difference,
            DivergedMembers = _divergedMembers,
            HasDiverged = !_core.DivergentLeader.IsNone,
            LastIndex = _core.LastLogId.Index,
            CommitIndex = _core.CommitIndex,
            AppliedIndex = _apply.Applied,
            Configuration = _isRemoved ? _core.KnownMembers : _core.Configuration,
            ConfigurationIndex = _core.ConfigurationIndex,
            BaseIndex = _core.LogBase.Index,
            SnapshotIndex = _core.Snapshot?.Id.Index ?? 0,
            SnapshotFailures = _snapshotFailures,
            SnapshotFailure = _snapshotFailure,
        };
}
