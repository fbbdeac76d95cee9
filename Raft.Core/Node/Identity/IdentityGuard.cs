using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>
/// Compares cluster and storage IDs with every peer: refuses other histories, and has members that lost data rejoin. A peer that sends no
/// identity, such as an older version, is accepted. Used by the node's loop only.
/// </summary>
/// <remarks>
/// A loss is detected only by members that know the old storage ID. They learn it when the node first has a leader, or from the
/// <see cref="FounderPoll"/>, which covers the catalog but not each group. Without IDs, a wiped follower is detected only while the leader
/// does not change.
/// </remarks>
/// <param name="core">The node's core.</param>
/// <param name="own">The node's record.</param>
/// <param name="send">Sends a message.</param>
/// <param name="onConflict">Told of each message that shows a different history.</param>
/// <param name="listenTicks">See <see cref="FounderPoll"/>.</param>
internal sealed class IdentityGuard(
    RaftCore core, OwnIdentity own, Action<Message> send, Action<HistoryConflict> onConflict, long listenTicks)
{
    /// <summary>Stands for the storage of a peer that sends no identity.</summary>
    private const ulong UnknownStorage = ulong.MaxValue;

    private readonly Dictionary<NodeId, PeerIdentity> _peers = [];
    private ClusterConfiguration? _members;
    private bool _isVoter = core.Configuration.IsVoter(core.Id);
    private int _detectedLosses;
    private long _ticks;

    public OwnIdentity Own => own;

    public FounderPoll Poll { get; } = new(core, own, send, listenTicks);

    /// <summary>False for the replica of a group, which stops when its catalog does.</summary>
    public required bool MayHalt { get; init; }

    /// <summary>False while the log holds at most the bootstrap entry: such a node can still join any history.</summary>
    /// <remarks>A seeded state may be at that index too. Unlike a snapshot of the bootstrap entry, it comes with a cluster ID.</remarks>
    private bool HasHistory => core.LastLogId > new LogId(1, 1) || (core.Snapshot is not null && !own.Cluster.IsNone);

    /// <summary>The bytes for a message to a peer.</summary>
    public byte[] IdentityFor(NodeId peer, ulong persisted)
        => own.Encode(withRoster: _peers.GetValueOrDefault(peer)?.Record?.RosterDigest != own.Roster.Digest, persisted);

    /// <summary>Whether the node may act on a message.</summary>
    public bool Admits(in Message message)
    {
        PeerIdentity peer = Update(message);
        if (MayHalt && !own.IsHalted && LostDataRule.Applies(core, own, message, peer) && HasHistory)
        {
            own.Halt();
        }

        if (peer.Record is { } theirs
            && (peer.Verdict == IdentityVerdict.Foreign || (theirs.Cluster != own.Cluster && IsNotice(message) && message.Reject)))
        {
            NodeId suspect = WhoBootstrappedAgain(message, theirs);
            bool isIncomplete = suspect == message.From && IsIncompleteBootstrap(theirs);
            onConflict(new HistoryConflict(message.From, theirs.Cluster, own.Cluster, suspect) { IsPeerIncomplete = isIncomplete });
        }

        if (IsNotice(message))
        {
            Poll.OnNotice(message, peer.Record, HasHistory);
            return false;
        }

        bool isResponse = message.Type is MessageType.AppendResponse or MessageType.HeartbeatResponse or MessageType.SnapshotResponse;
        bool isCall = message.Type is MessageType.ReadIndexRequest or MessageType.ForwardedProposal or MessageType.ProposalResponse;
        if (own.IsHalted
            || (peer.Verdict != IdentityVerdict.Accepted && !(peer.Verdict == IdentityVerdict.Rejoining && (isResponse || isCall))))
        {
            Notify(message.From, peer);
            return false;
        }

        if (isResponse && core.Role == Role.Leader && message.Term == core.Term)
        {
            OnResponse(message.From, peer);
        }

        return true;
    }

    /// <summary>Records what the core has found out. For each turn, before its writes and messages leave.</summary>
    public void FollowCore()
    {
        // Only a leader that exchanges identities could ever clear a stored loss.
        bool hasLostEntries = core.DetectedLosses != _detectedLosses && _peers.GetValueOrDefault(core.Leader)?.Record is not null;
        _detectedLosses = core.DetectedLosses;

        // A node is bound to its storage only once it has a leader, so a cluster that never formed can be set up again.
        Admission? self = own.Roster.Find(core.Id);
        if (hasLostEntries || (self is null && !core.Leader.IsNone))
        {
            ulong generation = self?.Generation ?? Admission.GenerationAt(core.Term, index: 0);
            own.Merge(new Admission(core.Id, generation, hasLostEntries ? 0 : own.Storage));
        }

        if (!ReferenceEquals(_members, core.CommittedConfiguration))
        {
            _members = core.CommittedConfiguration;
            own.Merge();

            // Their rosters may have come before this node knew the new members, and it has kept no admission of those.
            foreach (PeerIdentity peer in _peers.Values)
            {
                peer.JudgedAt = -1;
            }
        }

        FollowOwnVote();
    }

    /// <summary>
    /// A removed node that returns empty replays the configurations in which it voted before. It has forgotten what it acknowledged then,
    /// so it must not campaign in them: with other such nodes it could form their majority, and overwrite committed entries.
    /// </summary>
    private void FollowOwnVote()
    {
        bool wasVoter = _isVoter;
        _isVoter = core.Configuration.IsVoter(core.Id);
        if (_isVoter && !wasVoter && !core.IsRejoining && core.LastLogId.Index < core.LeaderCommitIndex)
        {
            own.SetMinLogIndex(core.LeaderCommitIndex);
        }
    }

    /// <summary>On a leader, readmits the members that have caught up.</summary>
    public void Tick()
    {
        _ticks++;
        for (int i = 0; core.Role == Role.Leader && i < own.Roster.Admissions.Count; i++)
        {
            Admission lost = own.Roster.Admissions[i];
            if (lost.IsLost && core.RejoinedAt(lost.Member) is > 0 and ulong marker
                && _peers.TryGetValue(lost.Member, out PeerIdentity? peer) && peer.Rejoin.Term == core.Term)
            {
                ulong generation = Math.Max(Admission.GenerationAt(core.Term, marker), lost.Generation + 1);
                own.Merge(new Admission(lost.Member, generation, peer.Rejoin.Storage));
            }
        }
    }

    /// <summary>
    /// True on a leader that may give the cluster its ID: every member has answered in this term, and none had an ID. So no earlier leader
    /// has stored one.
    /// </summary>
    public bool MayNameCluster()
    {
        if (core.Role != Role.Leader || !own.Cluster.IsNone)
        {
            return false;
        }

        foreach (NodeId member in core.Configuration.MemberSpan)
        {
            bool hasAnswered = _peers.GetValueOrDefault(member) is { Record.Cluster.IsNone: true } peer && peer.AnsweredInTerm == core.Term;
            if (member != core.Id && !hasAnswered)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A notice only carries the sender's identity. Every version of the core ignores a response without a term.</summary>
    private static bool IsNotice(in Message message) => message is { Type: MessageType.HeartbeatResponse, Term: 0 };

    /// <summary>
    /// A restore or recovery is deliberate. A bootstrap by a member that the other side knew with another storage is not.
    /// </summary>
    private NodeId WhoBootstrappedAgain(in Message message, IdentityRecord theirs)
    {
        if (theirs.Cluster.FirstTerm == 0 && own.Roster.Find(message.From) is { } peer && peer.Storage != theirs.Storage)
        {
            return message.From;
        }

        bool leads = message.Type is MessageType.HeartbeatRequest or MessageType.AppendRequest;
        return leads && own.Cluster.FirstTerm == 0 && theirs.Roster?.Find(core.Id) is { } self && self.Storage != own.Storage
            ? core.Id
            : NodeId.None;
    }

    /// <summary>
    /// Storage IDs have no order, so between two complete clusters, or after a restore, nothing tells which history came first. A cluster
    /// without an ID is one that some member has never answered.
    /// </summary>
    private bool IsIncompleteBootstrap(IdentityRecord theirs)
        => theirs.Cluster.IsNone && own.Cluster is { IsNone: false, FirstTerm: 0 }
            && theirs.Roster is { } roster && (roster.Find(core.Id)?.Storage ?? own.Storage) == own.Storage;

    private void Notify(NodeId id, PeerIdentity peer)
    {
        if (_ticks >= peer.NextNoticeAt)
        {
            peer.NextNoticeAt = _ticks + 1;
            bool isForeign = peer.Verdict == IdentityVerdict.Foreign;
            ulong kind = own.IsHalted ? LostDataRule.HaltNotice : 0;
            send(new Message { Type = MessageType.HeartbeatResponse, From = core.Id, To = id, Reject = isForeign, LogIndex = kind });
        }
    }

    private void OnResponse(NodeId id, PeerIdentity peer)
    {
        peer.AnsweredInTerm = core.Term;
        (ulong Term, ulong Storage) rejoin = (core.Term, peer.Record?.Storage ?? UnknownStorage);
        if (peer.Verdict == IdentityVerdict.Rejoining && peer.Rejoin != rejoin)
        {
            peer.Rejoin = rejoin;
            core.BeginRejoin(id);
        }
    }

    private PeerIdentity Update(in Message message)
    {
        if (!_peers.TryGetValue(message.From, out PeerIdentity? peer))
        {
            _peers.Add(message.From, peer = new PeerIdentity());
        }

        if (peer.JudgedAt != own.Version || !message.Identity.Span.SequenceEqual(peer.Bytes.Span))
        {
            peer.Bytes = message.Identity;
            peer.Record = IdentityRecord.Decode(message.Identity.Span);
            peer.Verdict = Judge(message.From, peer.Record);
            peer.JudgedAt = own.Version;
        }

        return peer;
    }

    private IdentityVerdict Judge(NodeId id, IdentityRecord? sent)
    {
        if (sent is { } record)
        {
            if (JudgeCluster(record) is var verdict and not IdentityVerdict.Accepted)
            {
                return verdict;
            }

            own.MergeRosterOf(record);
        }

        // A peer with an unexpected storage is told so, and declares the loss itself: a late message from its former storage then does no
        // harm.
        return own.Roster.Find(id) switch
        {
            { IsLost: true } => IdentityVerdict.Rejoining,
            { Storage: var storage } when sent is { } other && other.Storage != storage => IdentityVerdict.Unverified,
            _ => IdentityVerdict.Accepted,
        };
    }

    /// <summary>
    /// Two restores of one backup have the same cluster ID. Their rosters tell them apart: within one cluster, a majority of the voters
    /// never serves on new storages without being readmitted.
    /// </summary>
    private bool IsOtherRestore(IdentityRecord theirs)
    {
        if (own.Cluster.FirstTerm == 0 || theirs.Roster is not { } roster)
        {
            return false;
        }

        return core.Configuration.Voters.Count(HasOtherStorage) > core.Configuration.Voters.Count / 2;

        bool HasOtherStorage(NodeId voter)
            => own.Roster.Find(voter) is { IsLost: false } here && roster.Find(voter) is { IsLost: false } there
                && here.Generation == there.Generation && here.Storage != there.Storage;
    }

    /// <summary>Adopts the peer's cluster ID if this node can belong to that history.</summary>
    private IdentityVerdict JudgeCluster(IdentityRecord theirs)
    {
        if (theirs.Cluster.IsNone)
        {
            return IdentityVerdict.Accepted;
        }

        if (theirs.Cluster == own.Cluster)
        {
            return IsOtherRestore(theirs) ? IdentityVerdict.Foreign : IdentityVerdict.Accepted;
        }

        if (HasHistory)
        {
            if (!own.Cluster.IsNone || core.LastLogId.Term < theirs.Cluster.FirstTerm)
            {
                return IdentityVerdict.Foreign;
            }

            if (theirs.Roster is null && theirs.RosterDigest != own.Roster.Digest)
            {
                return IdentityVerdict.Unverified;
            }

            // That cluster knew this member with another storage, so this log was written in a later bootstrap.
            if (!core.IsRejoining && theirs.Roster?.Find(core.Id) is { } known && known.Storage != own.Storage)
            {
                return IdentityVerdict.Foreign;
            }
        }

        own.Adopt(theirs.Cluster, HasHistory);
        return IdentityVerdict.Accepted;
    }
}
