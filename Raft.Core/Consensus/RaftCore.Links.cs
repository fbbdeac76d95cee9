using Raft.Core.Membership;
using Raft.Core.Quorums;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// A leader that gives up its vote leaves the new voters to an election, so one of them must reach a majority of them. To test the link from
// A to B, the leader sends A a read index request that names B. A sends it on, and passes B's refusal back. Every version refuses such a
// request without any other effect. An older version cannot send it on, and refuses it itself; its links are then assumed to work.
public sealed partial class RaftCore
{
    /// <summary>Tests the links that a change needs, unless they have worked since the marker. The driver repeats it.</summary>
    internal void TestLinks(ConfigurationChange change, ulong marker)
    {
        if (Role == Role.Leader && ConfigurationChanger.Apply(Configuration, change, out ClusterConfiguration next) is null)
        {
            foreach (NodeId voter in next.Voters)
            {
                foreach (NodeId other in UnreachedBy(voter, next, marker))
                {
                    SendLinkTest(MessageType.ReadIndexRequest, voter, other, marker);
                }
            }
        }
    }

    /// <summary>On a leader that will lose its vote: the new voters that a possible successor has not reached since the marker.</summary>
    /// <remarks>Only the leader has the address of a node that is not a member yet, so links to it cannot be tested.</remarks>
    internal IEnumerable<NodeId> UnreachedBy(NodeId voter, ClusterConfiguration next, ulong? marker) =>
        next.IsIncomingVoter(Id) || next.IsWitness(voter) || !_progress.TryGetValue(voter, out Progress? progress)
            ? []
            : next.Voters.Where(other => other != voter && Configuration.Contains(other) && progress.LinkedAt(other) < marker);

    /// <summary>Whether one of the working voters stores commands, and has a majority among them.</summary>
    private bool HasPossibleLeader(ClusterConfiguration next, NodeId[] working, ulong? marker) =>
        working.Any(voter =>
            !next.IsWitness(voter) && working.Except(UnreachedBy(voter, next, marker)).Count() >= MajorityQuorum.Size(next.Voters.Count)
        );

    private void RelayLinkTest(in Message request)
    {
        if (Configuration.Contains(request.LinkTarget) && request.LinkTarget != Id)
        {
            SendLinkTest(MessageType.ReadIndexRequest, request.LinkTarget, NodeId.None, request.ReadContext);
        }
    }

    /// <summary>Handles a rejection from a non-leader as the result of a link test. Real read numbers are far above every marker.</summary>
    private void OnLinkTested(in Message refusal)
    {
        if (refusal.ReadContext > _log.LastIndex || Leader.IsNone)
        {
            return;
        }

        if (Role != Role.Leader)
        {
            SendLinkTest(MessageType.ReadIndexResponse, Leader, refusal.From, refusal.ReadContext);
        }
        else if (_progress.TryGetValue(refusal.From, out Progress? progress))
        {
            progress.OnLinked(refusal.LinkTarget, refusal.ReadContext);
        }
    }

    private void SendLinkTest(MessageType type, NodeId to, NodeId target, ulong marker) =>
        SendTermPromise(
            new Message
            {
                Type = type,
                From = Id,
                To = to,
                Term = Term,
                ReadContext = marker,
                LinkTarget = target,
                Reject = type == MessageType.ReadIndexResponse,
            }
        );
}
