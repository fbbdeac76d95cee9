using Raft.Core.Node.Forwarding;
using Raft.Core.Replication;
using Raft.Core.Transport;

namespace Raft.Core.Groups;

/// <summary>The transport of one group among several.</summary>
internal interface IGroupTransport : IRaftTransport
{
    GroupId Group { get; }

    /// <summary>The largest append message that leaves the other groups their turns, in bytes.</summary>
    long MaxAppendBytes { get; }

    /// <summary>The same for all groups.</summary>
    ForwardingLoad Forwarding { get; }

    /// <summary>The node's part in the budgets of its peers.</summary>
    /// <param name="patience">How long to wait for an acknowledgement before the bytes count as lost.</param>
    /// <param name="wake">Gives the node a turn, later.</param>
    ISendBudget CreateBudget(TimeSpan patience, Action wake);
}
