using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>
/// Compares a served name with the fleet. A pure function: healthy nodes get a record, crashed ones lose it, nodes without a verdict keep what they
/// have. Records of others are touched only where an operator wants that, and the domain is never emptied.
/// </summary>
internal static class DomainPlanner
{
    /// <summary>What is to be changed now. Applying all changes to the content gives a plan without changes.</summary>
    public static DomainPlan Plan(FleetData fleet, DomainContent content, PlanContext context)
    {
        if (context.Name == fleet.Names.Admin)
        {
            return PlanFor(fleet.BehindAdminName(), content, context);
        }

        if (fleet.Pools.Named(context.Name) is not { } pool)
        {
            // A censor who keeps a server from its users does not keep it from the DNS provider's network, and by that way they get there.
            return PlanFor(context.Name == fleet.Names.Proxied ? BehindCdn(fleet) : fleet, content, context);
        }

        DomainPlan plan = PlanFor(FleetPools.Behind(fleet, context.Name), content, pool.Most > 0 ? context with { MostPublished = Math.Min(pool.Most, context.MostPublished) } : context);
        return plan.Frozen.Length > 0 ? plan with { Frozen = $"{pool.Name}: {plan.Frozen}" } : plan;
    }

    private static FleetData BehindCdn(FleetData fleet) => fleet with
    {
        Nodes = fleet.Nodes.RemoveRange(fleet.Nodes.Values.Where(node => fleet.Server(node).Role == ServerRole.Entry)
            .Select(node => node.Name)),
        Bans = fleet.Bans with { Bans = FleetBans.None.Bans },
    };

    private static DomainPlan PlanFor(FleetData fleet, DomainContent content, PlanContext context)
    {
        DomainRecord? newer = content.Owned.FirstOrDefault(record => record.Owner!.Term > context.Term);
        if (newer is not null)
        {
            return new DomainPlan([], NewerTerm(newer, context));
        }

        // Operations name the domain only once every node knows what that means.
        string domain = fleet.Names.IsKnown(context.Name) ? context.Name : "";
        if (fleet.Names.Retiring.Contains(context.Name))
        {
            return Retirement(fleet, content, context);
        }

        List<DomainChange> adopted = [.. Due(Adoptions(fleet, content, domain), context)];
        DomainContent taken = adopted.Aggregate(content, (before, change) => before.After(change, context.Term));

        ImmutableArray<DomainRecord> kept = [.. taken.Owned.DistinctBy(record => record.Address)];
        IEnumerable<FleetNode> missing = PublishedChoice.Additions(
            fleet, [.. kept.Concat(taken.Foreign).Select(record => record.Address)], context.MostPublished, fleet.Pools.StrategyOf(fleet.Pools.Named(context.Name)?.Country ?? ""), context.NowUnixMs);
        List<DomainChange> assigned = [.. Due(missing.Select(node => DomainChange.Assign(node, domain)), context)];
        List<DomainChange> duplicates = [.. taken.Owned.Except(kept).Select(record => DomainChange.Unassign(record, UnassignReason.Duplicate, domain))];

        (IReadOnlyList<DomainChange> removed, string frozen) = Removals(fleet, kept, duplicates, assigned.Count, context, domain);
        DomainRecord[] altered = [.. kept.Where(record => !taken.IsAsMade(record) && removed.All(change => change.Record != record))];
        ImmutableArray<DomainRecord> disputed =
            [.. altered.Where(record => RecordDrift.IsDisputed(fleet, DomainChange.Restore(record, domain), context.NowUnixMs))];
        IEnumerable<DomainChange> restored = CanAmend(fleet) ? altered.Except(disputed).Select(record => DomainChange.Restore(record, domain)) : [];
        return new DomainPlan([.. adopted, .. assigned, .. Due(duplicates, context), .. removed, .. Due(restored, context)], frozen)
        {
            Found = DomainNotes.Found(fleet, content, context.Name),
            Notes = DomainNotes.Of(fleet, taken, disputed, context.Name, domain).WithHeldBack(Held(fleet, kept, removed), frozen),
        };
    }

    private static IEnumerable<DomainChange> Adoptions(FleetData fleet, DomainContent content, string domain) =>
        from record in content.Foreign
        where fleet.Names.Found.Any(found => found.IsWanted && found.RecordId == record.Id && found.Address == record.Address)
        let node = fleet.NodeByAddress(record.Address)
        where node is not null
        select DomainChange.Adopt(record, node, domain);

    // The other names go first: whoever still uses this one shall find somewhere to go.
    private static DomainPlan Retirement(FleetData fleet, DomainContent content, PlanContext context) => fleet.Published.IsEmpty && !content.Owned.IsEmpty
        ? new DomainPlan([], $"{context.Name} keeps its records until the configured name points to a server.")
        : new DomainPlan([.. Due(content.Owned.Select(record => DomainChange.Unassign(record, UnassignReason.Retired, context.Name)), context)], "")
        {
            IsEmptied = content.Owned.IsEmpty,
        };

    private static (IReadOnlyList<DomainChange> Removed, string Frozen) Removals(
        FleetData fleet, ImmutableArray<DomainRecord> kept, List<DomainChange> duplicates, int assigned, PlanContext context, string domain)
    {
        List<DomainRecord> stale = [.. kept.Where(record => IsBeyondDoubt(fleet, record))];
        List<DomainRecord> failed = [.. kept.Except(stale).Where(record => WhyOut(fleet, record) != UnassignReason.Unspecified)];
        if (stale.Count + failed.Count == 0)
        {
            return ([], "");
        }

        int serving = assigned + kept.Count(record => fleet.NodeByAddress(record.Address) is { } node && Serves(fleet, node));
        if (serving == 0)
        {
            return ([], $"Removing {Addresses([.. stale, .. failed])} would leave no working address in DNS.");
        }

        // Only servers that the domain could show: the minimum would otherwise be out of reach.
        int judged = ReplacedServers.Remaining(fleet).Count(node =>
            fleet.Server(node) is { IsNew: false, IsDrained: false, HasPublicAddress: true }
            && fleet.Machines.Of(node.Name) is not { IsComing: true });
        int minimum = Math.Max(1, (int)Math.Ceiling(context.MinPublishedShare * Math.Min(judged, context.MostPublished)));
        int removable = Math.Clamp(kept.Length - stale.Count + assigned - minimum, 0, failed.Count);

        // The last record of an address goes last, so that "unassigned" means that the address is gone.
        HashSet<string> waiting = [.. duplicates.Where(change => context.Deferred.Contains(change.Subject)).Select(change => change.Subject.Address)];
        return ([.. Ready(stale), .. Ready(failed).Take(removable)], removable == failed.Count ? "" : TooMany(failed, removable, minimum));

        IEnumerable<DomainChange> Ready(List<DomainRecord> records) => Due(
            records.Where(record => !waiting.Contains(record.Address))
                .Select(record => DomainChange.Unassign(record, WhyOut(fleet, record, UnassignReason.Stale), domain)),
            context);
    }

    // What no server has any more, and what an operator takes out, is no loss that the fleet could be wrong about.
    private static bool IsBeyondDoubt(FleetData fleet, DomainRecord record) => WhyOut(fleet, record, UnassignReason.Stale) switch
    {
        UnassignReason.Stale or UnassignReason.Drained => true,
        UnassignReason.Banned => fleet.Bans.Of(fleet.NodeByAddress(record.Address)!) is { IsConfirmed: true },
        _ => false,
    };

    private static IEnumerable<DomainRecord> Held(FleetData fleet, ImmutableArray<DomainRecord> kept, IReadOnlyList<DomainChange> removed) =>
        kept.Where(record => WhyOut(fleet, record) != UnassignReason.Unspecified && removed.All(change => change.Record != record));

    private static bool Serves(FleetData fleet, FleetNode node) => fleet.Server(node).AcceptsUsers;

    private static UnassignReason WhyOut(FleetData fleet, DomainRecord record, UnassignReason withoutNode = UnassignReason.Unspecified) =>
        fleet.NodeByAddress(record.Address) is { } node ? fleet.Server(node).OutOfServiceReason : withoutNode;

    private static bool CanAmend(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AdoptRecords);

    private static IEnumerable<DomainChange> Due(IEnumerable<DomainChange> changes, PlanContext context) =>
        changes.Where(change => !context.Deferred.Contains(change.Subject));

    private static string NewerTerm(DomainRecord record, PlanContext context) =>
        $"Record {record.Id} ({record.Address}) was written in term {record.Owner!.Term}, but the current term is {context.Term}: either "
            + $"this node is no longer the leader, or another fleet is also named {context.Cluster}. If the fleet was restored or "
            + "recovered on another server, stop this one. If this fleet's data was lost, delete its old records manually.";

    private static string TooMany(List<DomainRecord> failed, int removable, int minimum) =>
        $"No server works at {Addresses(failed)}, but at least {minimum} addresses must stay in DNS. "
            + $"Removals held back: {failed.Count - removable}.";

    private static string Addresses(IEnumerable<DomainRecord> records) => string.Join(", ", records.Select(record => record.Address));
}
