using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>Who was given one private address, and what became of it. A grant is never withdrawn, because users do not forget.</summary>
internal sealed record GivenAddress
{
    /// <summary>In the key of a lifted ban's history, stands between the address and the time of the ban.</summary>
    public const char LiftedMark = '@';

    /// <summary>An address that no user knows.</summary>
    public static GivenAddress Unused { get; } = new();

    /// <summary>In ascending order, without overlaps.</summary>
    public ImmutableArray<Grant> Grants { get; init; } = [];

    /// <summary>When it was banned, or stopped being a private server's address; 0 while it is in use.</summary>
    public long EndedUnixMs { get; init; }

    /// <summary>Whether it ended in a ban of this single address.</summary>
    public bool IsEvidence { get; init; }

    /// <summary>The address that a key of <see cref="FleetContainment.Addresses"/> stands for.</summary>
    public static string AddressOf(string key) => key.Split(LiftedMark)[0];

    /// <summary>Since when a user has the address; <c>null</c> for a user who was not given it.</summary>
    public long? GivenTo(ulong user)
    {
        for (int low = 0, high = Grants.Length - 1; low <= high; )
        {
            int middle = (low + high) / 2;
            Grant grant = Grants[middle];
            if (user >= grant.First && user < grant.End)
            {
                return grant.SinceUnixMs;
            }

            (low, high) = user < grant.First ? (low, middle - 1) : (middle + 1, high);
        }

        return null;
    }

    /// <summary>The address after a change. Where grants overlap, the one that starts first is kept.</summary>
    public GivenAddress With(GivenAddressRecord change)
    {
        List<Grant> merged = [];
        IEnumerable<Grant> added = change.Grants.Select(grant => new Grant(grant.First, grant.End, grant.SinceUnixMs));
        foreach (Grant next in Grants.Concat(added).OrderBy(grant => grant.First))
        {
            Grant last = merged.LastOrDefault();
            if (merged.Count > 0 && last.End == next.First && last.SinceUnixMs == next.SinceUnixMs)
            {
                merged[^1] = last with { End = next.End };
            }
            else if (next.End > last.End)
            {
                merged.Add(next with { First = Math.Max(next.First, last.End) });
            }
        }

        return new GivenAddress
        {
            Grants = [.. merged],
            EndedUnixMs = change.EndedUnixMs,
            IsEvidence = change.IsEvidence,
        };
    }

    /// <summary>What a snapshot holds of it.</summary>
    public GivenAddressRecord ToRecord(string address) =>
        new()
        {
            Address = address,
            EndedUnixMs = EndedUnixMs,
            IsEvidence = IsEvidence,
            Grants =
            {
                Grants.Select(grant => new GrantRecord
                {
                    First = grant.First,
                    End = grant.End,
                    SinceUnixMs = grant.SinceUnixMs,
                }),
            },
        };
}
