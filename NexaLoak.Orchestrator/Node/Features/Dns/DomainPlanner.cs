using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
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
        if (fleet.Pools.Named(context.Name) is not { } pool)
        {
            // A censor who keeps a server from its users does not keep it from the DNS provider's network, and by that way they get there.
            return PlanFor(
                context.Name == fleet.Names.Proxied ? BehindCdn(fleet) : FleetPools.Behind(fleet, context.Name), content, context);
        }

        DomainPlan plan = PlanFor(FleetPools.Behind(fleet, context.Name), content, pool.Most > 0 ? context with { MostPublished = Math.Min(pool.Most, context.MostPublished) } : context);
        return plan.Frozen.Length > 0 ? plan with { Frozen = $"{pool.Name}: {plan.Frozen}" } : plan;
    }

    private static FleetData BehindCdn(FleetData fleet) => fleet with
    {
        Nodes = fleet.Nodes.RemoveRange(fleet.Nodes.Values.Where(node => fleet.Server(node).Role == ServerRole.Entry)
            .Select(node => node.Name)),
        Bans = fleet.Bans with { Bans = FleetBans.None.Bans },
        Ipv6 = FleetData.Empty.Ipv6,
    };

    // The server that satisfied the guard can fail later. A banned server is then better than none: some networks may still reach it.
    private static DomainPlan PlanFor(FleetData fleet, DomainContent content, PlanContext context)
    {
        if (RemovalGuard.IsSatisfied(fleet, fleet.Nodes.Values))
        {
            return PlanRecords(fleet, content, context);
        }

        IEnumerable<string> unconfirmed = fleet.Bans.Bans.Where(ban => !ban.Value.IsConfirmed).Select(ban => ban.Key);
        FleetData fallback = fleet with { Bans = fleet.Bans with { Bans = fleet.Bans.Bans.RemoveRange(unconfirmed) } };
        DomainPlan plan = PlanRecords(fallback, content, context);
        return plan.Frozen.Length == 0 && RemovalGuard.IsSatisfied(fallback, fleet.Nodes.Values)
            ? plan with { Frozen = RemovalGuard.KeepsBanned }
            : plan;
    }

    private static DomainPlan PlanRecords(FleetData fleet, DomainContent content, PlanContext context)
    {
        // Earlier versions ignored the terms of AAAA records, so a working fleet may have one from a predecessor with the same name.
        DomainRecord? newer = content.OwnedIpv4.FirstOrDefault(record => record.Owner!.Term > context.Term);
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
        (List<DomainChange> assigned, NameAddresses addresses) = Additions(fleet, taken, context, domain);
        List<DomainChange> duplicates = [.. taken.Owned.Except(kept).Select(record => DomainChange.Unassign(record, UnassignReason.Duplicate, domain))];

        DomainRecord[] unwanted = [.. kept.Where(record => addresses.WhyOut(record.Address) != UnassignReason.Unspecified)];
        IEnumerable<string> working =
            taken.Usable.Select(record => record.Address).Concat(assigned.Select(change => change.Subject.Address)).Where(addresses.Works);
        DomainRecord[] held = [.. unwanted.Where(record => !working.Any(address => CanReplace(address, record)))];
        string frozen = held.Length == 0 ? "" : $"Removing {Addresses(held)} would leave no working address in DNS.";

        // The last record of an address goes last, so that "unassigned" means that the address is gone.
        IEnumerable<DomainChange> removals =
            from record in unwanted.Except(held)
            where !duplicates.Exists(change => change.Subject.Address == record.Address && context.Deferred.Contains(change.Subject))
            select DomainChange.Unassign(record, addresses.WhyOut(record.Address), domain);
        DomainChange[] removed = [.. Due(removals, context)];
        DomainRecord[] altered = [.. kept.Where(record => !taken.IsAsMade(record) && removed.All(change => change.Record != record))];
        ImmutableArray<DomainRecord> disputed =
            [.. altered.Where(record => RecordDrift.IsDisputed(fleet, DomainChange.Restore(record, domain), context.NowUnixMs))];
        IEnumerable<DomainChange> restored = CanAmend(fleet) ? altered.Except(disputed).Select(record => DomainChange.Restore(record, domain)) : [];
        DomainChange[] changes = [.. adopted, .. assigned, .. Due(duplicates, context), .. removed, .. Due(restored, context)];

        // A records go first, so that an error with an AAAA record does not hold them up.
        return new DomainPlan([.. changes.OrderBy(change => FleetRules.IsIpv6(change.Subject.Address))], frozen)
        {
            Found = DomainNotes.Found(fleet, content, context.Name),
            Notes = DomainNotes.Of(fleet, taken, disputed, context.Name, domain).WithHeldBack(held, frozen),
        };
    }

    private static IEnumerable<DomainChange> Adoptions(FleetData fleet, DomainContent content, string domain) =>
        from record in content.Foreign
        where fleet.Names.Found.Any(found => found.IsWanted && found.RecordId == record.Id && found.Address == record.Address)
        let node = fleet.NodeByRecord(record.Address)
        where node is not null
        select DomainChange.Adopt(record, node, domain);

    // The other names go first: whoever still uses this one shall find somewhere to go.
    private static DomainPlan Retirement(FleetData fleet, DomainContent content, PlanContext context) => fleet.Published.IsEmpty && !content.Owned.IsEmpty
        ? new DomainPlan([], $"{context.Name} keeps its records until the configured name points to a server.")
        : new DomainPlan([.. Due(content.Owned.Select(record => DomainChange.Unassign(record, UnassignReason.Retired, context.Name)), context)], "")
        {
            IsEmptied = content.Owned.IsEmpty,
        };

    private static (List<DomainChange> Assigned, NameAddresses Addresses) Additions(
        FleetData fleet, DomainContent content, PlanContext context, string domain)
    {
        ImmutableHashSet<string> shown = [.. content.Owned.Concat(content.Foreign).Select(record => record.Address)];
        Strategy strategy = fleet.Pools.StrategyOf(fleet.Pools.Named(context.Name)?.Country ?? "");
        IEnumerable<FleetNode> missing = PublishedChoice.Additions(fleet, shown, context.MostPublished, strategy, context.NowUnixMs);
        DomainChange[] ipv4 = [.. Due(missing.Select(node => DomainChange.Assign(node, node.Address, domain)), context)];
        var addresses = new NameAddresses(
            fleet, [.. content.Owned.Select(record => record.Address), .. ipv4.Select(change => change.Subject.Address)]);
        IEnumerable<DomainChange> ipv6 =
            from server in fleet.Ipv6
            where !shown.Contains(server.Value) && addresses.Works(server.Value)
            select DomainChange.Assign(fleet.Nodes[server.Key], server.Value, domain);
        return ([.. ipv4, .. Due(ipv6, context)], addresses);
    }

    // Many users have no IPv6.
    private static bool CanReplace(string address, DomainRecord record) => !FleetRules.IsIpv6(address) || FleetRules.IsIpv6(record.Address);

    private static bool CanAmend(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AdoptRecords);

    private static IEnumerable<DomainChange> Due(IEnumerable<DomainChange> changes, PlanContext context) =>
        changes.Where(change => !context.Deferred.Contains(change.Subject));

    private static string NewerTerm(DomainRecord record, PlanContext context) =>
        $"Record {record.Id} ({record.Address}) {DnsErrors.NewerTerm} {record.Owner!.Term}, but the current term is {context.Term}: either "
            + $"this node is no longer the leader, or another fleet is also named {context.Cluster}.";

    private static string Addresses(IEnumerable<DomainRecord> records) => string.Join(", ", records.Select(record => record.Address));
}
