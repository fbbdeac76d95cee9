using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Who votes, who may, who may join, and who is locked out.</summary>
internal sealed record FleetMembership
{
    /// <summary>Before the fleet has said anything about it: all registered servers vote.</summary>
    public static FleetMembership None { get; } = new();

    /// <summary>Raft ids of the voters and the <see cref="Standby"/>; empty before the fleet has named them.</summary>
    public ImmutableSortedSet<ulong> Voters { get; init; } = [];

    /// <summary>
    /// The Raft ID of the second of two members; 0 for none. It is a Raft learner, so it is part of no quorum. In every other respect it
    /// is a voter: it has the state and the secrets, serves the API, and is trusted as much.
    /// </summary>
    public ulong Standby { get; init; }

    /// <summary>The highest Raft id that was given to a server that joined, or that left.</summary>
    public ulong HighestId { get; init; }

    /// <summary>Join tokens by the hash of their secret, in hexadecimal digits.</summary>
    public ImmutableSortedDictionary<string, JoinOffer> Offers { get; init; } = Empty<JoinOffer>();

    /// <summary>Servers that may vote, by name.</summary>
    public ImmutableSortedDictionary<string, Admission> Admissions { get; init; } = Empty<Admission>();

    /// <summary>Published revocations of certificates, in PEM.</summary>
    public ImmutableSortedSet<string> Revocations { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Servers that somebody else has, by the name that they had.</summary>
    public ImmutableSortedDictionary<string, Seizure> Seizures { get; init; } = Empty<Seizure>();

    /// <summary>Names of servers that a backup has brought back, and that hear nothing until the operator says that they are still his.</summary>
    public ImmutableSortedSet<string> Unconfirmed { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Whether a registered server is a voter or the <see cref="Standby"/>.</summary>
    public bool Votes(FleetNode node) => Voters.IsEmpty || Voters.Contains(node.RaftId);

    /// <summary>Whether a seized voter held the keys of a server that was ordered at a time.</summary>
    public bool IsKnownToTaker(long orderedUnixMs) => Seizures.Values.Any(seizure => seizure.WasVoter && orderedUnixMs < seizure.TimeUnixMs);

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public MembershipRecord? ToRecord()
    {
        if (Voters.IsEmpty && HighestId == 0 && Offers.IsEmpty && Admissions.IsEmpty && Revocations.IsEmpty && Seizures.IsEmpty && Unconfirmed.IsEmpty)
        {
            return null;
        }

        var record = new MembershipRecord { HighestId = HighestId, Standby = Standby };
        record.Voters.AddRange(Voters);
        record.Offers.AddRange(Offers.Select(offer => offer.Value.ToRecord(offer.Key)));
        record.Admissions.AddRange(Admissions.Select(admission => admission.Value.ToRecord(admission.Key)));
        record.Revocations.AddRange(Revocations);
        record.Unconfirmed.AddRange(Unconfirmed);
        record.Seizures.AddRange(Seizures.Select(seizure =>
            new SeizureRecord { Node = seizure.Key, TimeUnixMs = seizure.Value.TimeUnixMs, WasVoter = seizure.Value.WasVoter }));
        return record;
    }

    /// <summary>The membership that <see cref="ToRecord"/> was called on.</summary>
    public static FleetMembership From(MembershipRecord? record) => record is null ? None : new FleetMembership
    {
        Voters = [.. record.Voters],
        Standby = record.Standby,
        HighestId = record.HighestId,
        Offers = None.Offers.AddRange(record.Offers.Select(offer => KeyValuePair.Create(Convert.ToHexStringLower(offer.SecretHash.Span), JoinOffer.From(offer)))),
        Admissions = None.Admissions.AddRange(record.Admissions.Select(admission => KeyValuePair.Create(admission.Node, Admission.From(admission)))),
        Revocations = None.Revocations.Union(record.Revocations),
        Unconfirmed = None.Unconfirmed.Union(record.Unconfirmed),
        Seizures = None.Seizures.AddRange(record.Seizures.Select(seizure => KeyValuePair.Create(seizure.Node, new Seizure(seizure.TimeUnixMs, seizure.WasVoter)))),
    };

    private static ImmutableSortedDictionary<string, T> Empty<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
