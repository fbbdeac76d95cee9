using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Versions;

/// <summary>
/// Which kinds of commands the nodes know, as they said in one term. Not part of the replicated state, which nodes that don't know the announcement could not
/// keep: so it is lost with a restart, and said again in each term.
/// </summary>
/// <param name="Term">The term.</param>
/// <param name="ByNode">The kinds by Raft id.</param>
internal sealed record KindAnnouncements(ulong Term, ImmutableDictionary<ulong, ImmutableSortedSet<uint>> ByNode)
{
    /// <summary>Nobody has said anything.</summary>
    public static KindAnnouncements None { get; } = new(0, ImmutableDictionary<ulong, ImmutableSortedSet<uint>>.Empty);

    /// <summary>Takes in what a node said in a term.</summary>
    public KindAnnouncements With(ulong term, ulong node, AnnounceKinds announced) =>
        new(term, (term == Term ? ByNode : None.ByNode).SetItem(node, [.. announced.Kinds]));

    /// <summary>What all of the given nodes have announced in a term; nothing when one of them has not.</summary>
    public ImmutableSortedSet<uint> CommonTo(IEnumerable<ulong> nodes, ulong term) => term != Term
        ? []
        : nodes.Select(node => ByNode.GetValueOrDefault(node, [])).Aggregate((common, own) => common.Intersect(own));
}
