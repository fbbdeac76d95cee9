using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Containment;

/// <summary>Records bans, chooses the servers' roles and whom to quarantine, and gives out addresses: a pure function.</summary>
internal static class ContainmentPlanner
{
    private const double QuarantineAbove = 0.95;
    private const double ReleaseBelow = 0.5;
    private const long MemoryMs = 30 * TimeSpan.MillisecondsPerDay;
    private const int MaxEndedAddresses = 256;

    /// <summary>The next decisions, as one command; <c>null</c> if there are none.</summary>
    public static ReviseContainment? Plan(FleetData fleet, long nowUnixMs)
    {
        FleetContainment known = fleet.Containment;
        var plan = new ReviseContainment { Version = known.Version, QuarantineServer = known.QuarantineServer };
        fleet = PublicServerChoice.Apply(fleet);
        plan.PublicServers.AddRange(fleet.Containment.PublicServers);
        plan.Addresses.AddRange(Ends(fleet, nowUnixMs));
        plan.ForgottenAddresses.AddRange(Forgotten(known, nowUnixMs).Except(plan.Addresses.Select(change => change.Address)));
        fleet = fleet with { Containment = fleet.Containment.With(plan.Addresses) };

        Cohort[] cohorts = Cohorts.Of(fleet, nowUnixMs);
        plan.Rulings.AddRange(Rulings(fleet, cohorts, nowUnixMs));
        fleet = fleet with { Containment = fleet.Containment.With(plan.Rulings) };
        plan.QuarantineServer = QuarantineServer(fleet, cohorts)?.Name ?? "";
        fleet = fleet with { Containment = fleet.Containment with { QuarantineServer = plan.QuarantineServer } };

        var allocator = new AddressAllocator(fleet, cohorts, nowUnixMs);
        plan.Addresses.AddRange(allocator.Allocate().Concat(QuarantineGrants(fleet, nowUnixMs)));
        plan.WaitingUsers = (uint)allocator.WaitingUsers;
        bool isUnchanged =
            plan is { Addresses.Count: 0, ForgottenAddresses.Count: 0, Rulings.Count: 0 }
            && (plan.QuarantineServer, plan.WaitingUsers) == (known.QuarantineServer, known.WaitingUsers)
            && known.PublicServers.SetEquals(plan.PublicServers);
        return isUnchanged ? null : plan;
    }

    // A ban may be lifted, or turn out to have another cause. A provider may also hand a banned address out again, which changes nothing
    // unless it then works.
    private static IEnumerable<GivenAddressRecord> Ends(FleetData fleet, long nowUnixMs)
    {
        foreach ((string address, GivenAddress given) in fleet.Containment.Addresses)
        {
            long? end = given.EndedUnixMs == 0 ? null : given.EndedUnixMs;
            (long ended, bool isEvidence) =
                fleet.NodeByAddress(address) is not { } node || !Disclosure.IsPrivate(fleet, node) ? (end ?? nowUnixMs, given.IsEvidence)
                : fleet.Bans.Of(node) is { State: BanState.Standing } ban ? (end ?? ban.SinceUnixMs, ban.Cause == BlockCause.Address)
                : fleet.Server(node).Serves ? (0, false)
                : (given.EndedUnixMs, given.IsEvidence);
            if ((ended, isEvidence) != (given.EndedUnixMs, given.IsEvidence))
            {
                yield return new GivenAddressRecord
                {
                    Address = address,
                    EndedUnixMs = ended,
                    IsEvidence = isEvidence,
                };
            }

            // Otherwise the censor could clear its account by lifting its blocks. A ban that an operator has cleared was a false alarm.
            if (
                ended == 0
                && given.IsEvidence
                && fleet.Bans.Observers.Values.Any(observer => observer.Of(fleet.NodeByAddress(address)!) is { GoodRounds: > 0 })
            )
            {
                yield return given.ToRecord($"{address}{GivenAddress.LiftedMark}{given.EndedUnixMs}");
            }
        }
    }

    private static IEnumerable<string> Forgotten(FleetContainment known, long nowUnixMs) =>
        known
            .Addresses.Where(one => one.Value.EndedUnixMs != 0)
            .OrderByDescending(one => one.Value.EndedUnixMs)
            .Where((one, index) => index >= MaxEndedAddresses || nowUnixMs - one.Value.EndedUnixMs > MemoryMs)
            .Select(one => one.Key);

    private static IEnumerable<RulingRecord> Rulings(FleetData fleet, Cohort[] cohorts, long nowUnixMs)
    {
        FleetContainment known = fleet.Containment;
        IEnumerable<ulong> over = known
            .Rulings.Where(one =>
                !fleet.Users.ByNumber.ContainsKey(one.Key)
                || (one.Value.Kind == RulingKind.Released && nowUnixMs - one.Value.SinceUnixMs > MemoryMs)
            )
            .Select(one => one.Key)
            .Concat(
                cohorts
                    .Where(cohort => cohort is { Ruling.Kind: RulingKind.QuarantinedByFleet, Suspicion: < ReleaseBelow })
                    .Select(cohort => cohort.Users[0])
            );

        // A suspect whose address still works is being tested, and keeps it.
        IEnumerable<RulingRecord> quarantined =
            from cohort in cohorts
            where cohort is { Users.Count: 1, Ruling.IsQuarantine: false, Suspicion: > QuarantineAbove }
            where !known.Addresses.Values.Any(address => address.EndedUnixMs == 0 && address.GivenTo(cohort.Users[0]) is not null)
            select new RulingRecord
            {
                User = cohort.Users[0],
                Kind = RulingKind.QuarantinedByFleet,
                SinceUnixMs = nowUnixMs,
            };
        return over.Select(user => new RulingRecord { User = user }).Concat(quarantined);
    }

    // A new quarantine server is the one that the fewest users would lose, which is usually the one that was just banned.
    private static FleetNode? QuarantineServer(FleetData fleet, Cohort[] cohorts)
    {
        FleetContainment known = fleet.Containment;
        if (known.QuarantinedUsers == 0)
        {
            return null;
        }

        FleetNode[] servers = [.. ContainmentReview.PrivateServers(fleet)];
        return Array.Find(servers, node => node.Name == known.QuarantineServer)
            ?? servers
                .OrderBy(node => fleet.Server(node).HasCrashed)
                .ThenBy(node => fleet.Bans.IsStanding(node) ? 0 : Holders(known.At(node.Address)))
                .FirstOrDefault();

        int Holders(GivenAddress address) => cohorts.Where(one => one.KnownSince(address) is not null).Sum(one => one.Users.Count);
    }

    private static IEnumerable<GivenAddressRecord> QuarantineGrants(FleetData fleet, long nowUnixMs)
    {
        FleetContainment known = fleet.Containment;
        return fleet.Nodes.GetValueOrDefault(known.QuarantineServer) is { } node && fleet.Server(node).Serves
            ? from ruling in known.Rulings
            where ruling.Value.IsQuarantine && known.At(node.Address).GivenTo(ruling.Key) is null
            select (GivenAddress.Unused with { Grants = [new Grant(ruling.Key, ruling.Key + 1, nowUnixMs)] }).ToRecord(node.Address)
            : [];
    }
}
