using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;
using Raft.Core.Storage;

namespace Raft.Core.Consensus;

/// <summary>
/// The Raft protocol as a deterministic state machine: inputs change its state and accumulate work, which <see cref="TakeReady"/> returns.
/// It does no I/O except reading old entries through <see cref="IRaftLogReader"/>, and has no clock, no threads and no randomness other
/// than its seed, so the same inputs give identical outputs. Not thread-safe.
/// </summary>
/// <remarks>
/// The driver must do the following, in any order and at any pace: call <see cref="Tick"/> regularly; pass every incoming message to
/// <see cref="Step"/>; after inputs, take the <see cref="Ready"/>, pass its write to the storage, and call <see cref="OnPersisted"/> when
/// that is durable; send each message once the write that it depends on is durable; and apply entries up to
/// <see cref="Ready.ApplicableIndex"/>. The work between two calls of <see cref="TakeReady"/> becomes one write and one message per peer,
/// so batches grow automatically under load.
/// </remarks>
public sealed partial class RaftCore
{
    private readonly RaftOptions _options;
    private readonly ConsensusRules _rules;
    private readonly RaftLog _log;
    private readonly ElectionTimer _timer;
    private List<OutboundMessage> _outbox = [];

    // A list and not a tree, because walking a tree allocates.
    private readonly SortedList<NodeId, Progress> _progress = [];

    private HardState _writtenState;
    private ReadOnlyMemory<byte> _unwrittenIdentity;
    private ulong _lastSequence;
    private ulong _persistedSequence;
    private ulong _termWrite;

    /// <summary>Creates the core of a node that starts as a follower.</summary>
    /// <param name="id">This node.</param>
    /// <param name="configuration">
    /// The configuration to use if neither the log nor a snapshot has one; empty for a node that will join or bootstrap a cluster.
    /// </param>
    /// <param name="options">Timing and limits.</param>
    /// <param name="recovered">The state that the storage recovered.</param>
    /// <param name="reader">Reads entries that are no longer in memory.</param>
    /// <param name="seed">The seed of the election timeouts. It should differ between nodes and between starts.</param>
    /// <param name="trace">Receives every protocol event; <c>null</c> for no tracing.</param>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    /// <exception cref="StorageCorruptedException">A recovered configuration can't be read.</exception>
    public RaftCore(
        NodeId id,
        ClusterConfiguration configuration,
        RaftOptions options,
        RecoveredState recovered,
        IRaftLogReader reader,
        ulong seed,
        IRaftTrace? trace = null)
        : this(id, configuration, options, recovered, reader, seed, trace, ConsensusRules.Proven)
    {
    }

    /// <summary>Creates a core with other consensus rules, so that tests can show why each rule is needed.</summary>
    internal RaftCore(
        NodeId id,
        ClusterConfiguration configuration,
        RaftOptions options,
        RecoveredState recovered,
        IRaftLogReader reader,
        ulong seed,
        IRaftTrace? trace,
        ConsensusRules rules)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(recovered);
        options.Validate();
        Id = id;
        _options = options;
        _rules = rules;
        _log = new RaftLog(recovered, reader);
        _configurations = new ConfigurationHistory(configuration, recovered, _log.CommitIndex);
        _timer = new ElectionTimer(options.ElectionTicks, seed);
        _askOffset = ElectionTimer.Mix(~seed) >> 2;
        _writtenState = recovered.HardState;
        Term = recovered.HardState.Term;
        VotedFor = recovered.HardState.VotedFor;
        RaftInvariantException.Require(_log.LastId.Term <= Term, "the term is at least that of the last entry");
        _trace = trace;
        _trace?.OnEvent(this, RaftTraceEvent.InitState);
    }

    /// <summary>This node.</summary>
    public NodeId Id { get; }

    /// <summary>The node's role.</summary>
    public Role Role { get; private set; }

    /// <summary>Latest term the node has seen.</summary>
    public ulong Term { get; private set; }

    /// <summary>The candidate that this node voted for in <see cref="Term"/>.</summary>
    public NodeId VotedFor { get; private set; }

    /// <summary>The leader of <see cref="Term"/>, as far as known.</summary>
    public NodeId Leader { get; private set; }

    /// <summary>The last entry of the log.</summary>
    public LogId LastLogId => _log.LastId;

    /// <summary>Highest index known to be committed.</summary>
    public ulong CommitIndex => _log.CommitIndex;

    /// <summary>Highest index up to which this node's log is durable.</summary>
    public ulong StableIndex => _log.StableIndex;

    /// <summary>Term of an entry of the log, or <c>null</c> when it is compacted away or does not exist.</summary>
    public ulong? TermAt(ulong index) => _log.TermAt(index);

    /// <summary>
    /// On a leader, visits the replication progress of each other member in ascending order of ID. Does nothing on other nodes.
    /// </summary>
    public void VisitProgress<TState>(TState state, Action<TState, NodeId, ulong, ulong, ProgressState> visit)
    {
        ArgumentNullException.ThrowIfNull(visit);

        // The list's enumerator is an object, and this runs at every tick.
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress progress = _progress.GetValueAtIndex(i);
            visit(state, _progress.GetKeyAtIndex(i), progress.Match, progress.Next, progress.State);
        }
    }

    /// <summary>
    /// Returns entries from <paramref name="from"/> up to at most <paramref name="to"/>, as far as they are contiguous in memory; use it
    /// for entries up to <see cref="Ready.ApplicableIndex"/>. Empty if <paramref name="from"/> is not cached and must be read from the
    /// storage.
    /// </summary>
    public ReadOnlyMemory<Entry> CachedEntries(ulong from, ulong to)
        => from >= _log.CachedFrom && from <= to && to <= _log.LastIndex ? _log.Slice(from, to, long.MaxValue, out _) : default;

    /// <summary>Advances the logical clock by one tick.</summary>
    public void Tick()
    {
        _timer.Tick();
        if (Role == Role.Leader)
        {
            TickLeader();
        }
        else
        {
            TickFollower();
        }
    }

    /// <summary>
    /// Reports that every write up to <paramref name="sequence"/> is durable. Only then does a leader count itself toward the quorum for
    /// those entries, and a candidate count its own vote.
    /// </summary>
    public void OnPersisted(ulong sequence)
    {
        RaftInvariantException.Require(sequence <= _lastSequence, "only an issued write is reported as durable");
        _persistedSequence = Math.Max(_persistedSequence, sequence);
        ulong stableBefore = _log.StableIndex;
        _log.OnPersisted(sequence);
        CountOwnVote();
        if (Role == Role.Leader)
        {
            TraceStable(stableBefore);
            AdvanceCommit();
        }
    }

    /// <summary>
    /// Reports that the driver, the storage and message receivers no longer use the entries or lists of the <see cref="Ready"/> with this
    /// number or an earlier one, or those that <see cref="CachedEntries"/> returned before the next one. Their memory is then reused, so a
    /// steady stream of commands allocates nothing. Optional: without it, that memory is left to the garbage collector.
    /// </summary>
    public void Release(ulong readyNumber)
    {
        RaftInvariantException.Require(readyNumber <= _log.HandedOut, "only what was handed out is released");
        _log.Release(readyNumber);
    }

    /// <summary>Fills <paramref name="ready"/> with all pending work. Returns false if there is none.</summary>
    public bool TakeReady(Ready ready)
    {
        ArgumentNullException.ThrowIfNull(ready);
        ready.Clear();
        ready.Number = ++_log.HandedOut;
        StepDownIfDiverged();
        if (Role == Role.Leader)
        {
            ReplicateToAll();
        }
        else
        {
            AskForReads();
        }

        StepDownIfRemoved();
        ReportToBudget();
        TakeReads(ready);
        TakeWrite(ready);
        (ready.MessageList, _outbox) = (_outbox, ready.MessageList);
        TakeSnapshotWork(ready);
        ulong applicable = _restore is null ? Math.Min(_log.CommitIndex, _log.StableIndex) : 0;
        bool news = applicable > ready.ApplicableIndex;
        ready.ApplicableIndex = Math.Max(ready.ApplicableIndex, applicable);
        TrimCache();
        bool isWork = news || ready.Write is not null || ready.Messages.Count > 0 || ready.Reads.Count > 0 || ready.FailedReads.Count > 0
            || ready.Restore is not null || ready.ChunksToSend.Count > 0 || ready.ChunksReceived.Count > 0;
        if (isWork)
        {
            _trace?.OnEvent(this, RaftTraceEvent.Ready);
        }

        return isWork;
    }

    /// <summary>
    /// Creates the next write. A term or vote must be durable before the messages that depend on it; a commit index alone can wait.
    /// </summary>
    private void TakeWrite(Ready ready)
    {
        var state = new HardState(Term, VotedFor, _log.CommitIndex);
        if (!HasUnwrittenState)
        {
            return;
        }

        _lastSequence++;
        _termWrite = state.Term != _writtenState.Term ? _lastSequence : _termWrite;
        _writtenState = state;
        _restoreWrite = _restore is not null && _log.HasUnwrittenSnapshot ? _lastSequence : _restoreWrite;
        ready.Write = _log.TakeUnwritten(_lastSequence, state) with { Identity = _unwrittenIdentity };
        _unwrittenIdentity = default;
    }

    private bool HasUnwrittenState
        => Term != _writtenState.Term || VotedFor != _writtenState.VotedFor || _log.HasUnwritten || !_unwrittenIdentity.IsEmpty;

    /// <summary>Puts the node's identity record into the next write.</summary>
    /// <returns>The sequence number of that write.</returns>
    internal ulong WriteIdentity(ReadOnlyMemory<byte> record)
    {
        _unwrittenIdentity = record;
        return _lastSequence + 1;
    }

    /// <summary>Sends a message that depends on no durable state.</summary>
    private void Send(in Message message) => SendAfter(0, message);

    /// <summary>Sends a message once all of this node's changes so far are durable.</summary>
    private void SendPromise(in Message message) => SendAfter(HasUnwrittenState ? _lastSequence + 1 : _lastSequence, message);

    /// <summary>
    /// Sends a message once this node's term is durable. It does not wait for entries to be written, so that a leader does not mistake a
    /// slow follower for a failed one, and reads do not wait for writes.
    /// </summary>
    private void SendTermPromise(in Message message) => SendAfter(Term != _writtenState.Term ? _lastSequence + 1 : _termWrite, message);

    private void SendAfter(ulong write, in Message message)
    {
        _outbox.Add(new OutboundMessage(message, write > _persistedSequence ? write : 0));
        _trace?.OnSend(this, message);
    }

    /// <summary>
    /// Enters a term. Messages of the old term that wait for the next write are dropped, because that write holds the new state and may no
    /// longer include what they acknowledge.
    /// </summary>
    private void EnterTerm(ulong term)
    {
        RaftInvariantException.Require(term > Term, "terms only grow");
        Term = term;
        VotedFor = NodeId.None;
        DivergentLeader = NodeId.None;
        FailReads();
        _outbox.RemoveAll(outbound => outbound.AfterWrite > _lastSequence);
    }

    /// <summary>
    /// Becomes a follower. Learning a higher term does not restart the election timer; only a leader or a granted vote does.
    /// </summary>
    private void BecomeFollower(ulong term, NodeId leader)
    {
        if (term > Term)
        {
            EnterTerm(term);
        }

        if (Role != Role.Follower)
        {
            LeaveRole();
            Role = Role.Follower;
            _timer.Redraw();
        }

        ChangeLeader(leader);
        _trace?.OnEvent(this, RaftTraceEvent.BecomeFollower);
    }

    /// <summary>Changes the leader, and fails the reads that were waiting for the old one.</summary>
    private void ChangeLeader(NodeId leader)
    {
        if (Leader != leader)
        {
            FailReads();
            Leader = leader;
        }
    }

    private void LeaveRole()
    {
        _progress.Clear();
        _departing.Clear();
        _strangers.Clear();
        _votes.Clear();
        _putOff.Clear();
        _chunksToSend.Clear();
        FailReads();
        EndLease();
        EndTransfer();
    }
}
