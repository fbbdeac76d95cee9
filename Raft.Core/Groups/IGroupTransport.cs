using Raft.Core.Transport;

namespace Raft.Core.Groups;

/// <summary>The transport of one group among several.</summary>
internal interface IGroupTransport : IRaftTransport
{
    GroupId Group { get; }
}
