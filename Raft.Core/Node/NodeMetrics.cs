using System.Diagnostics.Metrics;
using System.Text.Json;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>
/// What one node measures, under the names of <see cref="RaftDiagnostics"/>. Counters are plain numbers that a listener comes to read, and a clock is read
/// only while somebody listens to the histogram.
/// </summary>
internal sealed class NodeMetrics : IDisposable
{
    // From a sync of a fast disk to what no caller waits for. What listeners take by themselves is meant for milliseconds.
    private static readonly InstrumentAdvice<double> _steps = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10],
    };

    private readonly Meter _meter = new(RaftDiagnostics.MeterName);
    private readonly TimeProvider _time;
    private readonly KeyValuePair<string, object?>[] _tags;
    private readonly long[] _proposals = new long[Enum.GetValues<ProposalOutcome>().Length];
    private readonly long[] _reads = new long[Enum.GetValues<ReadConsistency>().Length];
    private readonly long[] _sent = new long[Enum.GetValues<MessageType>().Length];
    private readonly long[] _received = new long[Enum.GetValues<MessageType>().Length];
    private readonly KeyValuePair<string, object?>[][] _outcomeTags;
    private readonly KeyValuePair<string, object?>[][] _consistencyTags;
    private readonly Histogram<double> _proposalDuration;
    private readonly Histogram<double> _readDuration;
    private readonly Histogram<double> _applyDuration;
    private readonly Histogram<double> _writeDuration;
    private readonly bool _isShared;
    private long _electionsStarted;
    private long _electionsWon;
    private long _leaderChanges;
    private long _applyFailures;

    /// <summary>
    /// With <paramref name="isShared"/>, the nodes of all groups count together, and the gauges of one node are left out.
    /// </summary>
    public NodeMetrics(NodeId id, string? clusterId, TimeProvider time, bool isShared = false)
    {
        _isShared = isShared;
        _time = time;
        _tags = [new(RaftDiagnostics.NodeTag, id.ToString())];
        _tags = clusterId is null ? _tags : [.. _tags, new(RaftDiagnostics.ClusterTag, clusterId)];
        _tags = isShared ? [.. _tags, new("raft.group", "all")] : _tags;
        _outcomeTags = TagsOf<ProposalOutcome>(RaftDiagnostics.OutcomeTag);
        _consistencyTags = TagsOf<ReadConsistency>(RaftDiagnostics.ConsistencyTag);
        _proposalDuration = CreateHistogram(RaftDiagnostics.ProposalDuration, "Time from a proposal to its outcome, by outcome");
        _readDuration = CreateHistogram(RaftDiagnostics.ReadDuration, "Time spent waiting at read barriers, by consistency");
        _applyDuration = CreateHistogram(RaftDiagnostics.ApplyDuration, "Time to apply one batch of entries");
        _writeDuration = CreateHistogram(RaftDiagnostics.WriteDuration, "Time until a storage write is durable");
        CreateCounters();
    }

    /// <summary>The node's own tags.</summary>
    public ReadOnlySpan<KeyValuePair<string, object?>> Tags => _tags;

    /// <summary>Reports the node's state, as far as <paramref name="status"/> shows it, to those who ask for it.</summary>
    public void Observe(Func<RaftStatus> status, Mailbox mailbox)
    {
        if (_isShared)
        {
            return;
        }

        Gauge(RaftDiagnostics.Term, "{term}", "Current term", () => (long)status().Term);
        Gauge(RaftDiagnostics.Role, "{role}", "Role as a number: 0 on a follower, 3 on the leader", () => (long)status().Role);
        Gauge(RaftDiagnostics.LastIndex, "{entry}", "Last index of the log", () => (long)status().LastIndex);
        Gauge(RaftDiagnostics.CommitIndex, "{entry}", "Commit index", () => (long)status().CommitIndex);
        Gauge(RaftDiagnostics.AppliedIndex, "{entry}", "Applied index", () => (long)status().AppliedIndex);
        Gauge(RaftDiagnostics.LeaderCommitIndex, "{entry}", "Commit index of the leader", () => (long)status().LeaderCommitIndex);
        Gauge(RaftDiagnostics.SnapshotFailures, "{snapshot}", "Consecutive snapshot failures", () => status().SnapshotFailures);
        Gauge(RaftDiagnostics.Health, "{state}", "Health: 0 unhealthy, 1 degraded, 2 healthy", () =>
            (long)RaftHealth.Evaluate(status()).State
        );
        ObserveDivergence(() => [status()]);
        Gauge(RaftDiagnostics.MailboxLength, "{input}", "Inputs queued in the node's mailbox", () => mailbox.Length);
        Counter(RaftDiagnostics.MailboxRefusals, "{input}", "Inputs rejected because the mailbox was full", () => mailbox.Refused);
        _meter.CreateObservableGauge(
            RaftDiagnostics.ReplicationLag,
            () => Lags(status()),
            "{entry}",
            "Entries that a peer has not acknowledged, by peer; on the leader only"
        );
    }

    /// <summary>Reports how many of the replicas have diverged, and how many are in a dispute.</summary>
    public void ObserveDivergence(Func<IEnumerable<RaftStatus>> replicas)
    {
        Gauge(RaftDiagnostics.StateDiverged, "{replica}", "Replicas on this node whose state is wrong", () =>
            replicas().Count(static status => status.IsStateDiverged)
        );
        Gauge(RaftDiagnostics.StateDisputed, "{replica}", "Replicas on this node whose checksums have no majority", () =>
            replicas().Count(static status => status.IsStateDisputed)
        );
    }

    /// <summary>Now, when a proposal's duration is measured at all; else 0.</summary>
    public long ProposalStart() => _proposalDuration.Enabled ? _time.GetTimestamp() : 0;

    /// <summary>Now, when a read's duration is measured at all; else 0.</summary>
    public long ReadStart() => _readDuration.Enabled ? _time.GetTimestamp() : 0;

    /// <summary>Now, when a batch's duration is measured at all; else 0.</summary>
    public long ApplyStart() => _applyDuration.Enabled ? _time.GetTimestamp() : 0;

    /// <summary>Now, when a write's duration is measured at all; else 0.</summary>
    public long WriteStart() => _writeDuration.Enabled ? _time.GetTimestamp() : 0;

    public void OnProposalEnded(ProposalOutcome outcome, long startedAt)
    {
        Interlocked.Increment(ref _proposals[(int)outcome]);
        Record(_proposalDuration, startedAt, _outcomeTags[(int)outcome]);
    }

    public void OnReadServed(ReadConsistency consistency, long startedAt)
    {
        Interlocked.Increment(ref _reads[(int)consistency]);
        Record(_readDuration, startedAt, _consistencyTags[(int)consistency]);
    }

    public void OnBatchApplied(long startedAt) => Record(_applyDuration, startedAt, _tags);

    public void OnApplyFailed() => Interlocked.Increment(ref _applyFailures);

    public void OnWriteDurable(long startedAt) => Record(_writeDuration, startedAt, _tags);

    /// <summary>Used by the node's loop only, as are the following.</summary>
    public void OnSent(MessageType type) => Count(ref _sent[(int)type]);

    public void OnReceived(MessageType type)
    {
        if ((int)type < _received.Length)
        {
            Count(ref _received[(int)type]);
        }
    }

    public void OnElectionStarted() => Count(ref _electionsStarted);

    public void OnElectionWon() => Count(ref _electionsWon);

    public void OnLeaderChanged(bool known) => Interlocked.Add(ref _leaderChanges, known ? 1 : 0);

    /// <summary>A node has stopped. Shared metrics outlive it.</summary>
    public void Release()
    {
        if (!_isShared)
        {
            Dispose();
        }
    }

    public void Dispose() => _meter.Dispose();

    /// <summary>Adds a gauge for the owner of shared metrics.</summary>
    public void Gauge(string name, string unit, string description, Func<long> value)
        => _meter.CreateObservableGauge(name, () => new Measurement<long>(value(), _tags), unit, description);

    private void Count(ref long counter) => _ = _isShared ? Interlocked.Increment(ref counter) : ++counter;

    private void CreateCounters()
    {
        Counter(RaftDiagnostics.ElectionsStarted, "{election}", "Elections that the node started", () =>
            Volatile.Read(ref _electionsStarted)
        );
        Counter(RaftDiagnostics.ElectionsWon, "{election}", "Elections that the node won", () => Volatile.Read(ref _electionsWon));
        Counter(RaftDiagnostics.LeaderChanges, "{change}", "Leader changes that the node observed", () =>
            Volatile.Read(ref _leaderChanges)
        );
        Counter(RaftDiagnostics.ApplyFailures, "{command}", "Commands on which a typed state machine threw", () =>
            Volatile.Read(ref _applyFailures)
        );
        Counters(RaftDiagnostics.Proposals, "{proposal}", "Completed proposals, by outcome", _proposals, _outcomeTags);
        Counters(RaftDiagnostics.Reads, "{read}", "Completed read barriers, by consistency", _reads, _consistencyTags);
        KeyValuePair<string, object?>[][] types = TagsOf<MessageType>(RaftDiagnostics.MessageTypeTag);
        Counters(RaftDiagnostics.MessagesSent, "{message}", "Messages sent, by type", _sent, types);
        Counters(RaftDiagnostics.MessagesReceived, "{message}", "Messages received, by type", _received, types);
    }

    private void Counter(string name, string unit, string description, Func<long> value)
        => _meter.CreateObservableCounter(name, () => new Measurement<long>(value(), _tags), unit, description);

    /// <summary>One counter with a number for each value of a tag; those that never counted are left out.</summary>
    private void Counters(string name, string unit, string description, long[] values, KeyValuePair<string, object?>[][] tags)
        => _meter.CreateObservableCounter(
            name,
            () => Enumerable.Range(0, values.Length)
                .Where(i => Volatile.Read(ref values[i]) > 0)
                .Select(i => new Measurement<long>(Volatile.Read(ref values[i]), tags[i])),
            unit,
            description);

    private IEnumerable<Measurement<long>> Lags(RaftStatus status)
        => status.Peers.Select(peer => new Measurement<long>(
            (long)(status.LastIndex - Math.Min(peer.Match, status.LastIndex)), [.. _tags, new(RaftDiagnostics.PeerTag, peer.Id.ToString())]));

    private Histogram<double> CreateHistogram(string name, string description) => _meter.CreateHistogram(name, "s", description, tags: null, _steps);

    private void Record(Histogram<double> histogram, long startedAt, KeyValuePair<string, object?>[] tags)
    {
        if (startedAt != 0)
        {
            histogram.Record(_time.GetElapsedTime(startedAt).TotalSeconds, tags);
        }
    }

    private KeyValuePair<string, object?>[][] TagsOf<TEnum>(string name)
        where TEnum : struct, Enum
        => [.. Enum.GetValues<TEnum>().Select(value => (KeyValuePair<string, object?>[])
            [.. _tags, new(name, JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString()))])];
}
