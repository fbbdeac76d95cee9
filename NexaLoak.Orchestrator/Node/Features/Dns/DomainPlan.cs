using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>What is to be changed at a served name, in this order, and what is to be told about it.</summary>
/// <param name="Changes">The changes; additions first, so that the domain never gets smaller than it has to.</param>
/// <param name="Frozen">Why further changes are held back; empty when none are.</param>
internal sealed record DomainPlan(ImmutableArray<DomainChange> Changes, string Frozen)
{
    /// <summary>Records of others that name servers of the fleet.</summary>
    public ImmutableArray<FoundRecord> Found { get; init; } = [];

    /// <summary>Why the name does not show a server as it should, in words, by address.</summary>
    public ImmutableSortedDictionary<string, string> Notes { get; init; } = FleetNames.None.Notes;

    /// <summary>True for a name that is being retired and holds no record of ours any more.</summary>
    public bool IsEmptied { get; init; }

    /// <summary>True when there is nothing to tell that <paramref name="other"/> does not tell.</summary>
    public bool TellsLike(DomainPlan other) =>
        Frozen == other.Frozen && IsEmptied == other.IsEmptied && Found.SequenceEqual(other.Found) && Notes.SequenceEqual(other.Notes);
}
