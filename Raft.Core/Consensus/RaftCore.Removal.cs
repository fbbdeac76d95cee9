using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Storage;

namespace Raft.Core.Consensus;

// How a node learns that its cluster has removed it. Most find it in their own log: a leader feeds whoever leaves until it has acknowledged that. One that
// was away then is told by the others when it asks for votes. Either may have been overtaken by an entry that adds the node again and has not arrived yet. So
// the node believes it once no leader has called for a while.
public sealed partial class RaftCore
{
    // One for the question, the rest for a leader that needs a new connection to call.
    private const int SilentElections = 3;

    private bool _toldRemoved;
    private SnapshotMetadata? _toldMembers;

    // Since its start the node has led or heard a leader, so that a removal in its log is news and not from before.
    private bool _wasInTouch;

    /// <summary>
    /// True if the cluster has removed this node: a committed configuration excludes this former member, and no leader has contacted it for
    /// several election timeouts since it learned that. The cluster no longer needs its votes or acknowledgements. Becomes false as soon as
    /// a leader adds it again.
    /// </summary>
    public bool IsRemoved { get; private set; }

    /// <summary>
    /// The members as far as this node knows: those of <see cref="Configuration"/>, or those that came with the notice of its removal.
    /// </summary>
    public ClusterConfiguration KnownMembers => _toldMembers?.Configuration ?? Configuration;

    /// <summary>The index of the committed configuration if it excludes the node; otherwise 0.</summary>
    private ulong RemovalKnownOf(NodeId node) => _configurations.Committed.Contains(node) ? 0 : _configurations.CommittedIndex;

    /// <summary>
    /// The committed configuration, for a node that it excludes. It is sent as an empty snapshot, which older versions ignore.
    /// </summary>
    private SnapshotChunk? MembersFor(NodeId node)
    {
        ulong index = RemovalKnownOf(node);
        return index == 0 ? null : new SnapshotChunk(new SnapshotMetadata(new LogId(0, index), _configurations.Committed, index, 0, 0), 0, default);
    }

    /// <summary>Notifies a removed node of its removal, even if this node ignores vote requests because it has a leader.</summary>
    private void TellIfRemoved(in Message request)
    {
        if (RemovalKnownOf(request.From) > 0)
        {
            AnswerVote(request, granted: false);
        }
    }

    /// <summary>
    /// Handles a vote rejection that reports a committed configuration without this node, which is valid in any term. Unless this node
    /// knows a newer configuration, it stops campaigning until a leader contacts it.
    /// </summary>
    private void HearOfRemoval(in Message message)
    {
        bool isNotice = message is { Type: MessageType.PreVoteResponse or MessageType.VoteResponse, Reject: true, LogIndex: > 0 };
        if (!isNotice || message.LogIndex < ConfigurationIndex || Role == Role.Leader)
        {
            return;
        }

        if (message.Chunk?.Snapshot is { } told && told.ConfigurationIndex >= (_toldMembers?.ConfigurationIndex ?? 0) && !told.Configuration.Contains(Id))
        {
            _toldMembers = told;
        }

        if (!_toldRemoved)
        {
            _toldRemoved = true;
            _timer.Restart();
        }

        if (Role != Role.Follower)
        {
            BecomeFollower(Term, NodeId.None);
        }
    }

    /// <summary>
    /// Records contact from a leader, which replicates only to members and to nodes that do not yet know of their removal.
    /// </summary>
    private void HearOfMembership()
    {
        _wasInTouch = true;
        _toldRemoved = false;
        _toldMembers = null;
        IsRemoved &= !Configuration.Contains(Id);
    }

    /// <summary>Called with each tick after the election timeout of a node that does not campaign.</summary>
    private void WatchMembership()
        => IsRemoved |= (_toldRemoved || _configurations.HasLeft(Id)) && _timer.Elapsed >= SilentElections * _options.ElectionTicks;

    /// <summary>
    /// Periodically asks the other nodes whether this node is still a member, if it has not heard from a leader for a long time and does
    /// not campaign. Otherwise a learner, a witness or a node that starts with its removal in its log would never learn its status. Call it
    /// after each <see cref="Tick"/>. The query is a pre-vote request whose result is not counted: every version responds to it, and it
    /// shows a leader that this node is reachable again.
    /// </summary>
    public void AskForMembership()
    {
        bool isDue = _timer.Elapsed >= 2 * _options.ElectionTicks && _timer.Elapsed % _options.ElectionTicks == 0;
        if (!isDue || Role != Role.Follower || !Leader.IsNone || _toldRemoved || IsWithdrawn || (MayCampaign && _options.Priority > 0))
        {
            return;
        }

        bool mayBeMember = Configuration.Contains(Id) || _configurations.Committed.Contains(Id);
        if (mayBeMember || (_configurations.HasLeft(Id) && !_wasInTouch && !IsRemoved))
        {
            AskForVotes(MessageType.PreVoteRequest, Term + 1);
        }
    }
}
