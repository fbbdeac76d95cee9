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

    /// <summary>The answers so far. Only the leader has them.</summary>
    public SortedDictionary<NodeId, ReplicaReport> Reports { get; } = [];

    /// <summary>The replicas that installed a snapshot and have not heard of an agreement since.</summary>
    public HashSet<NodeId> Copies { get; } = [];

    /// <summary>The members that understand a <see cref="Ruling"/>, with the last one that each was sent.</summary>
    public Dictionary<NodeId, RulingKind> Announced { get; } = [];

    /// <summary>This node's checksum.</summary>
    public StateChecksum? Own { get; set; }

    /// <summary>The ruling on this node; <c>null</c> if the leader gives none.</summary>
    public Ruling? OwnRuling { get; set; }

    /// <summary>The time for answers has passed.</summary>
    public bool IsOverdue { get; set; }

    public ChecksumVerdict Verdict { get; set; }

    /// <summary>The majority's checksum, if the verdict is <see cref="ChecksumVerdict.Agreed"/>.</summary>
    public StateChecksum? Majority { get; set; }

    /// <summary>Looks for lists without a fixed order. A refused replica may owe its order to a faulty update.</summary>
    public void FindUnordered(UnorderedMembers known)
    {
        ReplicaReport[] reports = [.. Reports.Values.Where(static report => report.Standing != ReplicaStanding.Refused)];
        for (int i = 0; i < reports.Length; i++)
        {
            foreach (ReplicaReport other in reports.AsSpan(0, i))
            {
                known.Learn(reports[i].Checksum, other.Checksum, reports[i].IsServing && other.IsServing);
            }
        }

        Array.ForEach(reports, report => known.Share(report.Checksum));
        known.Share(Majority);
    }

    /// <summary>Finds the verdict. Returns true if it has changed.</summary>
    /// <param name="members">The configuration in force.</param>
    /// <param name="format">The leader's format, which is the only one that older members understand.</param>
    public bool Decide(ClusterConfiguration members, ulong format)
    {
        if (Verdict == ChecksumVerdict.Agreed)
        {
            return false;
        }

        var votes = Reports.Where(known => MayVote(known.Key, members)).ToDictionary(known => known.Key, known => known.Value.Checksum!);
        foreach (StateChecksum candidate in votes.Values.OrderBy(vote => (vote.Format != format, vote.Members is null)))
        {
            if (HasMajority(members.Voters, candidate) && (!members.IsJoint || HasMajority(members.VotersOutgoing, candidate)))
            {
                (Verdict, Majority) = (ChecksumVerdict.Agreed, candidate);
                return true;
            }
        }

        ChecksumVerdict before = Verdict;
        bool isDisputed = IsOverdue && votes.Values.Any(vote => votes.Values.Any(other => vote.Matches(other) == false));
        Verdict = isDisputed ? ChecksumVerdict.Disputed : before;
        return Verdict != before;

        // A copy repeats the faults of its source, so it counts only where it outvotes nobody.
        bool HasMajority(IReadOnlyList<NodeId> voters, StateChecksum checksum)
        {
            NodeId[] replicas = [.. voters.Where(voter => !members.IsWitness(voter))];
            NodeId[] agreeing = [.. replicas.Where(voter => checksum.Matches(votes.GetValueOrDefault(voter)) == true)];
            return agreeing.Length == replicas.Length || agreeing.Except(Copies).Count() >= MajorityQuorum.Size(replicas.Length);
        }
    }

    /// <summary>
    /// Weighs the evidence for and against a member's state. Numbers do not count, because all replicas that start with a faulty
    /// version make the same mistake.
    /// </summary>
    public Ruling RuleOn(NodeId member, ClusterConfiguration members)
    {
        if (Reports.GetValueOrDefault(member)?.Checksum is not { } checksum)
        {
            return new(RulingKind.Open, Majority);
        }

        ulong support = Reports.Values.Max(report => Supports(report) == true ? report.Evidence : 0);
        if (checksum.Matches(Majority) == false)
        {
            return new(RulingKind.Opposed, Majority);
        }

        if (support == ReplicaReport.Conclusive || Majority is not null)
        {
            return new(support == ReplicaReport.Conclusive ? RulingKind.Confirmed : RulingKind.Unopposed, Majority);
        }

        int silent = members.Voters.Count(voter => !members.IsWitness(voter) && Reports.GetValueOrDefault(voter)?.Checksum is null);
        if (silent > 0 && !IsOverdue)
        {
            return Ruling.Open;
        }

        // In a dispute, no replica's state is the acknowledged one.
        bool isDisputed = Reports.Values.Any(static report => report.Standing == ReplicaStanding.Disputed);
        ReplicaReport[] better = [.. Reports.Values.Where(report => report.Evidence > support && !isDisputed)];
        if (Array.Find(better, report => Supports(report) == false) is { } opponent)
        {
            return new(RulingKind.Opposed, opponent.Standing == ReplicaStanding.Refused ? null : opponent.Checksum);
        }

        bool isAwaited =
            members.Voters.Count - silent < MajorityQuorum.Size(members.Voters.Count)
            || better.Any(static report => report.Checksum is null);
        return isAwaited ? Ruling.Open : new(RulingKind.Unopposed);

        // A refused replica proves its own state wrong, and says nothing about any other.
        bool? Supports(ReplicaReport report) =>
            report.Standing != ReplicaStanding.Refused ? checksum.Matches(report.Checksum)
            : checksum.Matches(report.Checksum) == true ? false
            : null;
    }

    public override string ToString() =>
        $"index {index}"
        + string.Concat(
            Reports
                .Where(known => known.Value.Checksum is not null)
                .Select(known => $", node {known.Key} has {known.Value.Checksum!.Value:x16}")
        )
        + DescribeMembers();

    /// <summary>Names the members of a typed state in which the first replica that differs from this one does.</summary>
    private string DescribeMembers() =>
        Reports.FirstOrDefault(known => known.Value.Checksum is { Members: not null } other && other.Matches(Own) == false)
            is { Value.Checksum: { } differing } found
            ? $". On node {found.Key}, {differing.DescribeDifference(Own!)}"
            : "";

    private bool MayVote(NodeId member, ClusterConfiguration members) =>
        Reports[member] is { Checksum: not null, Standing: not ReplicaStanding.Refused } report
        && (report.IsServing || RuleOn(member, members).Kind is RulingKind.Confirmed or RulingKind.Unopposed);
}
