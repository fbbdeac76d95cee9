using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>The storage that a member votes with.</summary>
/// <param name="Member">The member.</param>
/// <param name="Generation">0 for its first storage; then the index of the entry that readmitted it.</param>
/// <param name="Storage">The storage's ID; 0 once the member is known to have lost it.</param>
internal readonly record struct Admission(NodeId Member, ulong Generation, ulong Storage)
{
    public bool IsLost => Storage == 0;

    /// <summary>The later generation wins. Two storages in one generation prove a loss.</summary>
    public Admission Merge(Admission other)
        => Generation != other.Generation ? (Generation > other.Generation ? this : other)
            : Storage == other.Storage ? this
            : this with { Storage = 0 };
}
