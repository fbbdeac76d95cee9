using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>Tells one history of a cluster from all others.</summary>
/// <param name="Id">0 until the cluster has an ID.</param>
/// <param name="FirstTerm">The term of the restore or recovery that began the history; 0 after a bootstrap.</param>
internal readonly record struct ClusterIdentity(ulong Id, ulong FirstTerm)
{
    public bool IsNone => Id == 0;

    /// <summary>The identity of a restore or recovery. Members that start from the same input derive the same one.</summary>
    public static ClusterIdentity Derive(LogId first, ClusterConfiguration members, ulong content)
    {
        ulong id = Chain(Chain(content, first.Term), first.Index);
        foreach (NodeId member in members.MemberSpan)
        {
            id = Chain(id, member.Value);
        }

        return new ClusterIdentity(id | 1, first.Term);
    }

    /// <summary>Extends a hash by one value. Stored IDs depend on it.</summary>
    public static ulong Chain(ulong hash, ulong value) => ElectionTimer.Mix((hash * 0x9E3779B97F4A7C15) + value + 1);

    public override string ToString() => IsNone ? "without an ID" : $"{Id:x16}";
}
