using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>
/// Each member's <see cref="Admission"/>. Nodes exchange and merge their rosters in any order, with one result. Immutable.
/// </summary>
internal sealed class StorageRoster
{
    private readonly Admission[] _admissions;

    public StorageRoster(IEnumerable<Admission> admissions)
    {
        _admissions =
        [
            .. admissions.GroupBy(static admission => admission.Member)
                .Select(static same => same.Aggregate(static (one, other) => one.Merge(other)))
                .OrderBy(static admission => admission.Member),
        ];
        foreach ((NodeId member, ulong generation, ulong storage) in _admissions)
        {
            Digest = ClusterIdentity.Chain(ClusterIdentity.Chain(ClusterIdentity.Chain(Digest, member.Value), generation), storage);
        }
    }

    public static StorageRoster Empty { get; } = new([]);

    public IReadOnlyList<Admission> Admissions => _admissions;

    /// <summary>Equal for equal rosters.</summary>
    public ulong Digest { get; }

    public Admission? Find(NodeId member)
    {
        foreach (Admission admission in _admissions)
        {
            if (admission.Member == member)
            {
                return admission;
            }
        }

        return null;
    }

    public StorageRoster Merge(params IEnumerable<Admission> others) => new(_admissions.Concat(others));
}
