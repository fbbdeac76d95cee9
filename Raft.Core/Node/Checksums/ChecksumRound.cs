using Raft.Core.Membership;
using Raft.Core.Quorums;

namespace Raft.Core.Node.Checksums;

/// <summary>One comparison of the replicas' states at a log index.</summary>
/// <param name="term">The term of the leader that began it.</param>
/// <param name="number">Grows within a term.</param>
/// <param name="index">The last entry whose effect the states hold.</param>
internal sealed class ChecksumRound(ulong term, ulong number, ulong index)
{
    public ulong Term => term;

    public ulong Number => number;

    public ulong Index => index;

    /// <summary>The checksums that are known. A follower knows only its own.</summary>
    public SortedDictionary<NodeId, ulong> Checksums { get; } = [];

    /// <summary>The replicas that installed a snapshot and have not heard of an agreement since.</summary>
    public HashSet<NodeId> Copies { get; } = [];

    public ChecksumVerdict Verdict { get; set; }

    /// <summary>The majority's checksum, if the verdict is <see cref="ChecksumVerdict.Agreed"/>.</summary>
    public ulong Majority { get; set; }

    /// <summary>Finds the verdict. Returns true if it has changed.</summary>
    /// <param name="members">The configuration in force.</param>
    /// <param name="isClosed">No further answer is waited for.</param>
    public bool Decide(ClusterConfiguration members, bool isClosed)
    {
        if (Verdict == ChecksumVerdict.Agreed)
        {
            return false;
        }

        ulong[] candidates = [.. Checksums.Values.Distinct()];
        foreach (ulong candidate in candidates)
        {
            if (HasMajority(members.Voters, candidate) && (!members.IsJoint || HasMajority(members.VotersOutgoing, candidate)))
            {
                (Verdict, Majority) = (ChecksumVerdict.Agreed, candidate);
                return true;
            }
        }

        ChecksumVerdict before = Verdict;
        Verdict = isClosed && candidates.Length > 1 ? ChecksumVerdict.Disputed : before;
        return Verdict != before;

        // A copy repeats the faults of its source, so it counts only where it outvotes nobody.
        bool HasMajority(IReadOnlyList<NodeId> voters, ulong checksum)
        {
            NodeId[] replicas = [.. voters.Where(voter => !members.IsWitness(voter))];
            NodeId[] agreeing = [.. replicas.Where(voter => Checksums.TryGetValue(voter, out ulong known) && known == checksum)];
            return agreeing.Length == replicas.Length || agreeing.Except(Copies).Count() >= MajorityQuorum.Size(replicas.Length);
        }
    }

    public override string ToString() =>
        $"index {index}: {string.Join(", ", Checksums.Select(known => $"node {known.Key} has {known.Value:x16}"))}";
}
