using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Containment;

/// <summary>The evidence about users. It names only banned addresses, because shop bots may read it.</summary>
internal sealed class SuspectReport
{
    private const int Thousand = 1_000;

    private readonly FleetData _fleet;
    private readonly Cohort[] _cohorts;
    private readonly ulong[] _firstUsers;
    private readonly HashSet<ulong> _waiting;
    private readonly (string Address, GivenAddress History, int Users)[] _bans;

    public SuspectReport(FleetData fleet, long nowUnixMs)
    {
        (_fleet, _cohorts) = (fleet, Cohorts.Of(fleet, nowUnixMs));
        _firstUsers = Array.ConvertAll(_cohorts, cohort => cohort.Users[0]);
        _waiting = [.. _firstUsers.Where(user => ContainmentReview.IsWaiting(fleet, user))];
        _bans =
        [
            .. from address in fleet.Containment.Addresses
            where address.Value.IsEvidence
            orderby address.Value.EndedUnixMs
            select (
                GivenAddress.AddressOf(address.Key),
                address.Value,
                _cohorts.Where(one => one.KnownSince(address.Value) is not null).Sum(one => one.Users.Count)
            ),
        ];
    }

    /// <summary>The numbers of the users who are quarantined, suspected or trusted, or wait for an address.</summary>
    public IEnumerable<ulong> Listed =>
        _cohorts.Where(cohort => StatusOf(cohort) != "cleared" || _waiting.Contains(cohort.Users[0])).SelectMany(cohort => cohort.Users);

    /// <summary>A key that puts quarantined users first, then those who wait, and then the most suspect.</summary>
    public string KeyOf(ulong user)
    {
        Cohort cohort = CohortOf(user);
        ulong rank =
            cohort.Ruling.IsQuarantine ? 0
            : _waiting.Contains(cohort.Users[0]) ? 1
            : 2 + (ulong)(Thousand * (1 - cohort.Suspicion));
        return Paging.KeyOf(rank) + Paging.KeyOf(user);
    }

    /// <summary>One user, who must exist.</summary>
    public SuspectResponse Describe(ulong user)
    {
        Cohort cohort = CohortOf(user);
        return new SuspectResponse(
            _fleet.Users.ByNumber[user].Name,
            StatusOf(cohort),
            Math.Round(cohort.Suspicion, 4),
            cohort.Ruling.Kind is RulingKind.Trusted or RulingKind.QuarantinedByOperator
                || cohort is { Ruling.Kind: RulingKind.Released, IsSuspected: false },
            Timestamp.OrNull(cohort.Ruling.SinceUnixMs),
            [
                .. from ban in _bans
                let since = cohort.KnownSince(ban.History)
                where since is not null
                select new SuspectBan(ban.Address, Timestamp.Of(ban.History.EndedUnixMs), Timestamp.Of(since.Value), ban.Users),
            ],
            _waiting.Contains(cohort.Users[0])
        );
    }

    private static string StatusOf(Cohort cohort) =>
        cohort.Ruling.IsQuarantine ? "quarantined"
        : cohort.Ruling.Kind == RulingKind.Trusted ? "trusted"
        : cohort.IsSuspected ? "suspected"
        : "cleared";

    private Cohort CohortOf(ulong user)
    {
        int index = Array.BinarySearch(_firstUsers, user);
        return _cohorts[index >= 0 ? index : ~index - 1];
    }
}
