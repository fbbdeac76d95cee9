namespace Raft.Core.Membership;

/// <summary>
/// Computes and validates configuration transitions. A change of voters goes through a joint configuration, which needs majorities of both
/// the old and the new voters (Raft paper, section 6). Any other change takes one step. Thread-safe.
/// </summary>
public static class ConfigurationChanger
{
    /// <summary>Computes the first configuration of a change. It is also the final one, unless it is joint.</summary>
    /// <param name="current">The current configuration.</param>
    /// <param name="change">The change to apply.</param>
    /// <param name="next">The configuration to append; <paramref name="current"/> when the change is refused.</param>
    /// <returns>The reason why the change is refused; <c>null</c> if it is valid.</returns>
    public static ConfigurationRefusal? Apply(ClusterConfiguration current, ConfigurationChange change, out ClusterConfiguration next)
    {
        ArgumentNullException.ThrowIfNull(current);
        ArgumentNullException.ThrowIfNull(change);
        next = current;
        if (current.IsJoint)
        {
            return Refuse(ConfigurationRefusalReason.Joint, $"The configuration {current} is joint: a change is in progress.");
        }

        var roster = new MemberRoster(current);
        ConfigurationRefusal? refusal = FindContradiction(change) ?? roster.Take(change) ?? CheckVoters(current, roster);
        if (refusal is not null)
        {
            return refusal;
        }

        next = roster.Follow(current).WithStateVersion(change.StateVersion ?? current.StateVersion);
        return next.Equals(current) ? Refuse(ConfigurationRefusalReason.NothingChanges, WhyNothingChanges(current, change)) : null;
    }

    /// <summary>The configuration that ends a change: the incoming voters alone, with the demoted voters as learners.</summary>
    /// <exception cref="ArgumentException">The configuration is not joint.</exception>
    public static ClusterConfiguration Leave(ClusterConfiguration joint)
    {
        ArgumentNullException.ThrowIfNull(joint);
        if (!joint.IsJoint)
        {
            throw new ArgumentException($"The configuration {joint} is not joint.", nameof(joint));
        }

        IEnumerable<NodeId> learners = joint.Learners.Concat(joint.LearnersNext);
        return new ClusterConfiguration(
            joint.Voters,
            learners: learners,
            witnesses: joint.Witnesses.Where(joint.IsIncomingVoter),
            addresses: joint.Addresses.Where(address => joint.IsIncomingVoter(address.Key) || learners.Contains(address.Key)))
            .WithStateVersion(joint.StateVersion);
    }

    /// <summary>The outgoing voters of a joint configuration alone. Its new voters are learners, and its new witnesses are gone.</summary>
    internal static ClusterConfiguration Undo(ClusterConfiguration joint)
    {
        NodeId[] members = [.. joint.Members.Where(member => joint.VotersOutgoing.Contains(member) || !joint.IsWitness(member))];
        return new ClusterConfiguration(
            joint.VotersOutgoing,
            learners: members.Except(joint.VotersOutgoing),
            witnesses: joint.Witnesses.Intersect(members),
            addresses: joint.Addresses.Where(address => members.Contains(address.Key))).WithStateVersion(joint.StateVersion);
    }

    internal static ConfigurationRefusal Refuse(ConfigurationRefusalReason reason, string message) => new(reason, message);

    private static string WhyNothingChanges(ClusterConfiguration current, ConfigurationChange change)
        => change.Operations.Select(operation => operation.Id).FirstOrDefault(id => !current.Contains(id)) is { IsNone: false } stranger
            ? $"Node {stranger} is not a member, so it cannot be removed. The members are {current}."
            : $"The configuration is {current} already.";

    private static ConfigurationRefusal? FindContradiction(ConfigurationChange change)
    {
        for (int i = 0; i < change.Operations.Count; i++)
        {
            for (int k = 0; k < i; k++)
            {
                if (Contradict(change.Operations[k], change.Operations[i]))
                {
                    return Refuse(
                        ConfigurationRefusalReason.Contradiction, $"'{change.Operations[k]}' and '{change.Operations[i]}' contradict each other.");
                }
            }
        }

        return null;
    }

    private static bool Contradict(in ConfigurationOperation one, in ConfigurationOperation other)
    {
        if (one.Id != other.Id)
        {
            return false;
        }

        bool sameRole = one.Kind == other.Kind
            || one.Kind == ConfigurationOperationKind.UpdateAddress || other.Kind == ConfigurationOperationKind.UpdateAddress;
        bool movesAndGoes = one.Kind != other.Kind
            && (one.Kind == ConfigurationOperationKind.Remove || other.Kind == ConfigurationOperationKind.Remove);
        bool sameAddress = one.Address is null || other.Address is null || one.Address == other.Address;
        return !sameRole || movesAndGoes || !sameAddress;
    }

    /// <summary>Each half needs a voter that stores commands, because a leader must have them.</summary>
    private static ConfigurationRefusal? CheckVoters(ClusterConfiguration current, MemberRoster roster)
    {
        if (roster.Voters.Count == 0 || current.IsEmpty)
        {
            return Refuse(ConfigurationRefusalReason.NoVoter, $"The configuration {current} needs at least one voter.");
        }

        return current.HasFullVoters && roster.HasFullVoter
            ? null
            : Refuse(ConfigurationRefusalReason.OnlyWitnesses, $"The voters ({string.Join(' ', roster.Voters)}) would all be witnesses.");
    }
}
