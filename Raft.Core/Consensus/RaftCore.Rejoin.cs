using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Members that lost data. Such a member has forgotten votes and acknowledgements, so it counts in the size of a quorum but never toward
// one. The leader appends a marker entry, and readmits the member once a quorum without it has committed the marker and it holds the marker
// too. Then it has every entry that it ever acknowledged, and no candidate that it voted for can still win: that candidate lacks the
// marker.
public sealed partial class RaftCore
{
    private readonly HashSet<NodeId> _suspended = [];
    private bool _isSuspended;
    private bool _hasLostEntries;
    private bool _isSuperseded;
    private bool _isHalted;

    /// <summary>This node lost data and is not readmitted yet. It neither votes nor campaigns.</summary>
    internal bool IsRejoining => _isSuspended || _hasLostEntries;

    /// <summary>
    /// A log that ends before this term lacks a recovery's entry. This node votes for no candidate with such a log, including itself.
    /// </summary>
    internal ulong MinLogTerm { get; set; }

    /// <summary>A log that ends before this index lacks committed entries. This node does not campaign with such a log.</summary>
    internal ulong MinLogIndex { get; set; }

    /// <summary>How often a leader has shown this node that it lost entries.</summary>
    internal int DetectedLosses { get; private set; }

    /// <summary>Stops counting a member, which may be this node, until <see cref="Readmit"/>.</summary>
    internal void Suspend(NodeId member)
    {
        if (member == Id)
        {
            _isSuspended = true;
            if (Role != Role.Follower)
            {
                BecomeFollower(Term, NodeId.None);
            }
        }
        else if (_suspended.Add(member))
        {
            _votes.Remove(member);
            BeginRejoin(member);
        }
    }

    internal void Readmit(NodeId member)
    {
        _isSuspended &= member != Id;
        if (_suspended.Remove(member) && _progress.TryGetValue(member, out Progress? progress))
        {
            progress.IsSuspended = false;
            AdvanceCommit();
        }
    }

    /// <summary>Keeps this node from leading while the cluster that it belonged to before a loss of data runs elsewhere.</summary>
    internal void Supersede(bool isSuperseded)
    {
        _isSuperseded = isSuperseded;
        if (isSuperseded && Role != Role.Follower)
        {
            BecomeFollower(Term, NodeId.None);
        }
    }

    /// <summary>Keeps this node from leading for good, and makes it forget its leader. The caller passes it no further messages.</summary>
    internal void Halt()
    {
        _isHalted = true;
        BecomeFollower(Term, NodeId.None);
    }

    /// <summary>Makes a leader forget what it knows of a member's log, and appends the marker.</summary>
    internal void BeginRejoin(NodeId member)
    {
        if (!_progress.ContainsKey(member))
        {
            return;
        }

        AddProgress(member).BeginRejoin(AppendMarker());
        if (TransferTarget == member)
        {
            EndTransfer();
        }
    }

    /// <summary>Index of the member's marker, once it is committed and the member holds it; else 0.</summary>
    internal ulong RejoinedAt(NodeId member) => _progress.TryGetValue(member, out Progress? progress) ? progress.RejoinedAt : 0;

    /// <summary>True for another member that does not count toward a quorum here.</summary>
    /// <remarks>The count is checked first because unoptimized code boxes the key of a lookup.</remarks>
    internal bool IsExcluded(NodeId member)
        => _suspended.Contains(member)
            || (_progress.Count > 0 && _progress.TryGetValue(member, out Progress? progress) && !progress.Counts);

    /// <summary>The progress of a member that counts toward a quorum.</summary>
    private Progress? Counted(NodeId member) => _progress.TryGetValue(member, out Progress? progress) && progress.Counts ? progress : null;

    /// <summary>
    /// Tracks lost entries. The loss ends with a heartbeat from a leader that has verified this log and counts this node.
    /// </summary>
    private void WatchOwnLog(in Message heartbeat, bool hasLostEntries)
    {
        DetectedLosses += hasLostEntries && !_hasLostEntries ? 1 : 0;
        _hasLostEntries = hasLostEntries || (_hasLostEntries && (heartbeat.Reject || heartbeat.Commit == 0));
    }
}
