using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>
/// Recognizes that this node's cluster was bootstrapped over lost data. The node then halts for good: it keeps its log, takes no part in
/// the protocol, and tells the others of its history. Only a recovery or a restore chooses a history after that.
/// </summary>
/// <remarks>
/// Storage IDs have no order, so the evidence is that the peer never took part in this history. A cluster gets its ID only when every
/// founder has answered, so a member that returns on an old directory meets one with an ID, and stops nothing.
/// </remarks>
internal static class LostDataRule
{
    /// <summary>The kind of identity notice with which a halted node answers, beside those of <see cref="FounderPoll"/>.</summary>
    public const ulong HaltNotice = 4;

    public const string Explanation =
        "This cluster was bootstrapped on empty nodes, although another node has an older history. This node therefore serves nothing, "
        + "also after a restart. Each history may hold commands that the other lacks, so copy a data directory before you empty it. "
        + "Unless the history that you keep still serves, stop all nodes and recover one node that has it. "
        + "Then let the nodes of the other history join with empty data directories. "
        + Recovery.QuorumRecovery.HowTo;

    public static bool Applies(RaftCore core, OwnIdentity own, in Message message, PeerIdentity peer)
    {
        if (own.IsDeliberate || peer.Record is not { } theirs)
        {
            return false;
        }

        if (message is { Type: MessageType.HeartbeatResponse, Term: 0, LogIndex: HaltNotice })
        {
            // A history with an ID is not the halted one, or has only its sole founder.
            return own.Cluster.IsNone
                && peer.Verdict == IdentityVerdict.Accepted
                && theirs.Cluster.IsNone
                && own.Roster.Find(message.From)?.Storage == theirs.Storage;
        }

        return peer.Verdict == IdentityVerdict.Foreign
            && own.Roster.Find(message.From) is null
            && ShowsOlderHistory(core, own, message.From, theirs);
    }

    private static bool ShowsOlderHistory(RaftCore core, OwnIdentity own, NodeId peer, IdentityRecord theirs)
    {
        bool knewOtherStorage =
            theirs.Roster?.Find(core.Id) is { } known
            && known.Storage != own.Storage
            && known.Generation >= (own.Roster.Find(core.Id)?.Generation ?? 0);

        // A sole founder names its cluster alone, and its former peers are no members of it.
        return own.Cluster.IsNone
            ? core.Configuration.Contains(peer) && (knewOtherStorage || theirs.Cluster.FirstTerm != 0)
            : core.Configuration.Members.Count == 1 && knewOtherStorage;
    }
}
