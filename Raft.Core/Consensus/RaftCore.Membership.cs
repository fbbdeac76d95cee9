using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Changes of the configuration by joint consensus: Raft paper, section 6; thesis, chapter 4.
public sealed partial class RaftCore
{
    private const int DepartureElections = 4;

    private readonly ConfigurationHistory _configurations;
    private readonly SortedDictionary<NodeId, Departure> _departing = [];

    /// <summary>The current configuration: the newest one in the log, committed or not.</summary>
    public ClusterConfiguration Configuration => _configurations.Current;

    /// <summary>The index of the entry that holds <see cref="Configuration"/>; 0 if there is none.</summary>
    public ulong ConfigurationIndex => _configurations.CurrentIndex;

    /// <summary>True when <see cref="Configuration"/> is known to be committed, so it cannot be rolled back.</summary>
    public bool IsConfigurationCommitted => _configurations.IsCommitted;

    /// <summary>The newest configuration that is known to be committed.</summary>
    internal ClusterConfiguration CommittedConfiguration => _configurations.Committed;

    /// <summary>
    /// Bootstraps a cluster: the configuration becomes entry 1 of term 1, and is committed immediately. Every initial member calls this
    /// with the same configuration, and so has the same entry. Nodes that join later must not call it.
    /// </summary>
    /// <param name="configuration">The initial members, including this node.</param>
    /// <exception cref="ArgumentException">The configuration is joint, lacks this node, or has no voter that stores commands.</exception>
    /// <exception cref="InvalidOperationException">The node already has a term, a log or a configuration.</exception>
    public void Bootstrap(ClusterConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        if (configuration.IsJoint || !configuration.Contains(Id) || !configuration.HasFullVoters)
        {
            throw new ArgumentException($"Node {Id} cannot bootstrap a cluster with the configuration {configuration}.", nameof(configuration));
        }

        if (Term != 0 || _log.LastIndex != 0 || !Configuration.IsEmpty)
        {
            throw new InvalidOperationException($"Node {Id} belongs to a cluster already: it is in term {Term} and its log ends at {_log.LastIndex}.");
        }

        EnterTerm(1);
        WriteConfiguration(configuration);
        CommitTo(_log.LastIndex);
        _trace?.OnEvent(this, RaftTraceEvent.ApplyConfChange);
    }

    /// <summary>
    /// Starts a membership change, which takes effect as soon as it is appended. If it needs a joint configuration, this leader or a later
    /// one leaves that as soon as it is committed. A leader that is no longer a voter leads until the change is committed, and then tells
    /// another voter to campaign.
    /// </summary>
    /// <remarks>
    /// A majority of the new voters must be healthy, judging by their last responses. A voter that is not a member yet is assumed to be
    /// healthy only if all others are, so add it as a learner first.
    /// </remarks>
    /// <param name="change">The change to make.</param>
    /// <param name="expectedIndex">
    /// If set, the change is rejected unless <see cref="ConfigurationIndex"/> has this value, which detects concurrent changes.
    /// </param>
    /// <param name="id">
    /// The term and index of the change's first entry, when the result is <see cref="ConfigurationStatus.Appended"/>.
    /// </param>
    public ConfigurationStatus ProposeConfiguration(ConfigurationChange change, ulong? expectedIndex, out LogId id)
        => ProposeConfiguration(change, expectedIndex, marker: null, unreached: [], out id);

    /// <summary>
    /// Starts a membership change. With a marker (<see cref="AppendMarker"/>), only voters that have responded since then count as healthy.
    /// </summary>
    /// <remarks><paramref name="unreached"/> lists the voters that have not responded at the address that the change gives them.</remarks>
    internal ConfigurationStatus ProposeConfiguration(
        ConfigurationChange change, ulong? expectedIndex, ulong? marker, IReadOnlyCollection<NodeId> unreached, out LogId id)
    {
        ArgumentNullException.ThrowIfNull(change);
        id = default;
        ConfigurationStatus status = CheckConfigurationGate(expectedIndex);
        if (status != ConfigurationStatus.Appended)
        {
            return status;
        }

        if (ConfigurationChanger.Apply(Configuration, change, out ClusterConfiguration next) is not null)
        {
            return ConfigurationStatus.Refused;
        }

        if (change.Operations.Any(LearnerLags))
        {
            return ConfigurationStatus.LearnerLags;
        }

        if (!HasWorkingMajority(next, marker, unreached))
        {
            return ConfigurationStatus.NoWorkingMajority;
        }

        id = AppendConfiguration(next);
        return ConfigurationStatus.Appended;
    }

    /// <summary>
    /// Allows one change at a time, and only on a leader that has committed in its term and is not transferring leadership.
    /// </summary>
    private ConfigurationStatus CheckConfigurationGate(ulong? expectedIndex)
        => Role != Role.Leader ? ConfigurationStatus.NotLeader
            : !TransferTarget.IsNone ? ConfigurationStatus.LeadershipTransfer
            : !_rules.MayChangeConfiguration(_log.CommitIndex, _termStart) ? ConfigurationStatus.NoCommitInTerm
            : Configuration.IsJoint || !IsConfigurationCommitted ? ConfigurationStatus.ChangeInFlight
            : expectedIndex is { } expected && expected != ConfigurationIndex ? ConfigurationStatus.IndexMismatch
            : ConfigurationStatus.Appended;

    /// <summary>Whether a learner is too far behind for promotion: it could not help form a quorum until it has caught up.</summary>
    private bool LearnerLags(ConfigurationOperation operation)
        => operation.Kind == ConfigurationOperationKind.AddVoter
            && Configuration.Contains(operation.Id) && !Configuration.IsVoter(operation.Id)
            && !(_progress.TryGetValue(operation.Id, out Progress? progress) && progress.Counts
                && progress.State == ProgressState.Replicate && _log.LastIndex - progress.Match <= _options.PromotionLag);

    private LogId AppendConfiguration(ClusterConfiguration configuration)
    {
        LogId id = WriteConfiguration(configuration);

        // A majority of the new voters may have promised less, or nothing. The next round renews the lease with their promises.
        _leaseEnd = long.MinValue;
        TraceAppend(RaftTraceEvent.ChangeConf);
        _trace?.OnEvent(this, RaftTraceEvent.ApplyConfChange);
        FollowMembers();
        _heartbeatDue |= _reads.Count > 0;
        AdvanceCommit();
        ReleaseReads();
        return id;
    }

    private LogId WriteConfiguration(ClusterConfiguration configuration)
    {
        var entry = new Entry(Term, _log.LastIndex + 1, EntryType.Configuration, ConfigurationCodec.Encode(configuration));
        _log.Append(entry);
        _configurations.Append(entry.Index, configuration);
        return entry.Id;
    }

    /// <summary>Updates the configuration after a leader's entries were appended, replacing any at the same indexes.</summary>
    private void FollowConfigurations(ReadOnlySpan<Entry> added)
    {
        if (added.IsEmpty)
        {
            return;
        }

        ClusterConfiguration before = Configuration;
        _rules.UndoConfigurations(_configurations, added[0].Index);
        foreach (ref readonly Entry entry in added)
        {
            if (entry.Type == EntryType.Configuration)
            {
                _configurations.Append(entry.Index, ConfigurationCodec.Decode(entry.Payload.Span));
            }
        }

        if (!ReferenceEquals(before, Configuration))
        {
            _trace?.OnEvent(this, RaftTraceEvent.ApplyConfChange);
        }
    }

    private void CommitTo(ulong index)
    {
        if (_log.CommitTo(index))
        {
            _configurations.CommitTo(index);
        }
    }

    /// <summary>Leaves a committed joint configuration. Called when an entry of the current term has been committed.</summary>
    private void LeaveJoint()
    {
        if (Configuration.IsJoint && IsConfigurationCommitted)
        {
            AppendConfiguration(ConfigurationChanger.Leave(Configuration));
        }
    }

    /// <summary>
    /// Steps down if this leader is not a voter in the committed configuration. By then, an eligible voter has all committed entries.
    /// </summary>
    private void StepDownIfRemoved()
    {
        if (Role != Role.Leader || Configuration.IsVoter(Id) || !IsConfigurationCommitted)
        {
            return;
        }

        NodeId successor = MostUpToDateVoter();
        if (!_transferAsked && _progress.TryGetValue(successor, out Progress? progress))
        {
            SendTimeoutNow(successor, progress.Match);
        }

        _wasInTouch = true;
        BecomeFollower(Term, NodeId.None);
    }

    /// <summary>
    /// Whether this node may campaign. It must be a full voter in the current configuration, or in an earlier one while the change is
    /// uncommitted, because only such a node may have the newest entries (thesis, section 4.2.2).
    /// </summary>
    private bool MayCampaign
        => !IsWithdrawn && !IsRejoining && !IsStateDiverged && !_isSuperseded && !_toldRemoved && _configurations.MayStillBeFullVoter(Id)
            && !_isHalted && _log.LastId.Term >= MinLogTerm && _log.LastIndex >= MinLogIndex;

    /// <summary>True for a voter that stays and may lead.</summary>
    private bool IsEligible(NodeId id) => Configuration.IsIncomingVoter(id) && !Configuration.IsWitness(id) && !IsDivergedPeer(id);

    /// <summary>
    /// The highest index that a full voter in each half of the configuration has stored durably. A witness acknowledges entries that it
    /// does not store, so nothing after this index is committed. Nor is it sent to a witness, which would deny its vote to every eligible
    /// candidate if its log were longer than theirs.
    /// </summary>
    private ulong HeldByFullVoters() => Math.Min(HighestFullMatch(Configuration.VoterSpan), HighestFullMatch(Configuration.OutgoingSpan));

    private ulong LastFor(Progress progress) => progress.IsWitness ? Math.Min(_log.LastIndex, HeldByFullVoters()) : _log.LastIndex;

    private ulong HighestFullMatch(ReadOnlySpan<NodeId> half)
    {
        ulong highest = half.IsEmpty ? ulong.MaxValue : 0;
        foreach (NodeId voter in half)
        {
            highest = Configuration.IsWitness(voter) ? highest : Math.Max(highest, MatchOf(voter));
        }

        return highest;
    }

    /// <summary>The entries as a witness receives them, without command payloads.</summary>
    private static Entry[] Withhold(ReadOnlySpan<Entry> entries, out long bytes)
    {
        Entry[] withheld = entries.ToArray();
        bytes = 0;
        foreach (ref Entry entry in withheld.AsSpan())
        {
            entry = entry.Type == EntryType.Command ? new Entry(entry.Term, entry.Index, EntryType.Withheld, default) : entry;
            bytes += entry.Size;
        }

        return withheld;
    }

    /// <summary>
    /// Starts replication to all members, including those that an uncommitted change removes, so that they learn of their removal.
    /// </summary>
    private void StartMembers()
    {
        FollowMembers();
        foreach (NodeId member in _configurations.Committed.MemberSpan)
        {
            if (member != Id && !_progress.ContainsKey(member))
            {
                AddProgress(member);
                _departing.Add(member, new Departure(ConfigurationIndex, 0));
            }
        }
    }

    private void FollowMembers()
    {
        foreach (NodeId member in Configuration.MemberSpan)
        {
            if (member != Id && (!_progress.ContainsKey(member) || _departing.Remove(member)))
            {
                AddProgress(member);
            }
        }

        foreach (NodeId peer in _progress.Keys)
        {
            if (!Configuration.Contains(peer))
            {
                _departing.TryAdd(peer, new Departure(ConfigurationIndex, 0));
            }
        }
    }

    private Progress AddProgress(NodeId member)
    {
        var inflights = new Inflights(_options.MaxInflightMessages, _options.MaxInflightBytes);
        bool isDepartingWitness = _departing.ContainsKey(member) && _progress[member].IsWitness;
        return _progress[member] = new Progress(_log.LastIndex + 1, inflights)
        {
            RecentlyActive = true,
            IsSuspended = _suspended.Contains(member),
            IsWitness = Configuration.IsWitness(member) || _configurations.Committed.IsWitness(member) || isDepartingWitness,
        };
    }

    private void TickDepartures()
    {
        foreach (NodeId peer in _departing.Keys.ToArray())
        {
            Departure departure = _departing[peer];
            _departing[peer] = departure with { Ticks = departure.Ticks + (departure.RemovedBy <= _log.CommitIndex ? 1 : 0) };
        }
    }

    /// <summary>
    /// Stops replicating to removed nodes once they have acknowledged their removal and were sent its commit, or after a timeout. A node
    /// that missed its removal learns of it when it requests votes.
    /// </summary>
    private void ReleaseDeparted()
    {
        if (_departing.Count == 0)
        {
            return;
        }

        foreach ((NodeId peer, Departure departure) in _departing.ToArray())
        {
            Progress progress = _progress[peer];
            bool isTold = Math.Min(progress.Match, progress.SentCommit) >= departure.RemovedBy;
            if (isTold || departure.Ticks >= DepartureElections * _options.ElectionTicks)
            {
                _departing.Remove(peer);
                _progress.Remove(peer);
            }
        }
    }

    /// <param name="RemovedBy">The index of the configuration that excludes the node.</param>
    /// <param name="Ticks">Ticks since that configuration was committed.</param>
    private readonly record struct Departure(ulong RemovedBy, int Ticks);
}
