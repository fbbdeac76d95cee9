using Raft.Core.Membership;
using Raft.Core.Node.Recovery;

namespace Raft.Core.Node.Identity;

/// <summary>The storage that a member votes with.</summary>
/// <param name="Member">The member.</param>
/// <param name="Generation">Orders the member's admissions: see <see cref="GenerationAt"/>.</param>
/// <param name="Storage">The storage's ID; 0 once the member is known to have lost it.</param>
internal readonly record struct Admission(NodeId Member, ulong Generation, ulong Storage)
{
    /// <summary>Leaves room for the indexes that restores skip.</summary>
    private const int IndexBits = 48;

    public bool IsLost => Storage == 0;

    /// <summary>
    /// Each recovery skips <see cref="QuorumRecovery.TermGap"/> terms, and so begins a higher range of generations. An earlier admission
    /// then loses every merge with a later one, also after a restore, and on older versions, which keep it.
    /// </summary>
    /// <param name="term">The term of the admission.</param>
    /// <param name="index">0 for a member's first storage; else the index of the entry that readmitted it.</param>
    public static ulong GenerationAt(ulong term, ulong index) => ((term / QuorumRecovery.TermGap) << IndexBits) + index;

    /// <summary>The later generation wins. Two storages in one generation prove a loss.</summary>
    public Admission Merge(Admission other)
        => Generation != other.Generation ? (Generation > other.Generation ? this : other)
            : Storage == other.Storage ? this
            : this with { Storage = 0 };
}
