using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

[TestFixture]
[Parallelizable(ParallelScope.All)]
[Slow]
internal sealed class DomainPlannerProperties
{
    [Test]
    public void Records_of_others_are_touched_only_to_take_over_a_server_that_an_operator_wants() => Check(plan => plan.Plan().Changes.All(change =>
        change.Record is null
        || change.Record.Owner is { Cluster: "c1" }
        || (change.Subject.Kind == OperationKind.AdoptIp
            && plan.Fleet.NodeByAddress(change.Subject.Address) is not null
            && plan.Fleet.Names.Found.Any(found => found.IsWanted && found.RecordId == change.Subject.RecordId))));

    [Test]
    public void Every_record_of_a_server_that_an_operator_wants_is_ours_in_the_end() => Check(plan =>
        plan.Plan().Frozen.Length > 0 || !plan.Context.Deferred.IsEmpty || After(plan).Foreign.All(record =>
            plan.Fleet.NodeByAddress(record.Address) is null || !plan.Fleet.Names.Found.Any(found => found.IsWanted && found.RecordId == record.Id)));

    [Test]
    public void What_somebody_altered_is_set_back_or_a_note_says_why_not() => Check(plan =>
    {
        if (plan.Plan() is not { Frozen: "" } planned || !plan.Context.Deferred.IsEmpty || plan.Fleet.AgreedKinds.IsEmpty)
        {
            return true;
        }

        DomainContent after = After(plan);
        return after.Owned.All(record => after.IsAsMade(record) || planned.Notes.ContainsKey(record.Address));
    });

    [Test]
    public void A_retired_name_loses_our_records_and_no_other_and_only_once_the_configured_one_has_some() => Check(plan =>
    {
        PlanCase retired = plan with { Fleet = plan.Fleet with { Names = plan.Fleet.Names with { Served = [], Retiring = [plan.Context.Name] } } };
        PlanCase replaced = retired with { Fleet = retired.Fleet with { Published = plan.Fleet.Published.Add("10.0.0.1", new PublishedAddress("n1", 1)) } };
        bool isFree = plan.Context.Deferred.IsEmpty && plan.Content.Owned.All(record => record.Owner!.Term <= plan.Context.Term);
        return retired.Plan().Changes.IsEmpty
            && replaced.Plan().Changes.All(change => change.Record!.Owner is { Cluster: "c1" })
            && (!isFree || (After(replaced).Owned.IsEmpty && DomainPlanner.Plan(replaced.Fleet, After(replaced), replaced.Context).IsEmptied));
    });

    [Test]
    public void A_removal_always_leaves_an_address_that_serves() => Check(plan =>
    {
        DomainContent content = plan.Content;
        foreach (DomainChange change in plan.Plan().Changes)
        {
            content = content.After(change, plan.Context.Term);
            bool shrinks = change.Subject.Kind == OperationKind.UnassignIp && change.Reason != UnassignReason.Duplicate;
            IEnumerable<DomainRecord> manual = content.Foreign.Where(record => record is { Owner: null, IsProxied: false });
            if (shrinks && !content.Owned.Concat(manual).Any(record => Serves(plan.Fleet, record)))
            {
                return false;
            }
        }

        return true;
    });

    [Test]
    public void No_crashed_server_stays_beside_one_that_serves() => Check(plan =>
        !plan.Context.Deferred.IsEmpty
        || plan.Content.Owned.Any(record => record.Owner!.Term > plan.Context.Term)
        || !After(plan).Owned.Any(record => Serves(plan.Fleet, record))
        || After(plan).Owned.All(record => plan.Fleet.NodeByAddress(record.Address) is { Health: not NodeHealth.Crashed }));

    [Test]
    public void A_duplicate_is_deleted_only_while_its_address_stays() => Check(plan =>
        plan.Plan().Changes.Where(change => change.Reason == UnassignReason.Duplicate).All(change =>
            plan.Content.Owned.Count(record => record.Address == change.Subject.Address)
            + plan.Plan().Changes.Count(other => other.Subject.Kind == OperationKind.AdoptIp && other.Subject.Address == change.Subject.Address) > 1));

    [Test]
    public void Nodes_that_did_not_crash_keep_their_addresses() => Check(plan =>
    {
        HashSet<string> after = [.. After(plan).Owned.Select(record => record.Address)];
        return plan.Content.Owned.All(record =>
            plan.Fleet.NodeByAddress(record.Address) is not { } node || node.Health == NodeHealth.Crashed || after.Contains(record.Address));
    });

    [Test]
    public void Carried_out_a_plan_leaves_nothing_to_do() => Check(plan =>
        DomainPlanner.Plan(plan.Fleet, After(plan), plan.Context).Changes.IsEmpty);

    [Test]
    public void Without_freeze_and_deferral_the_domain_becomes_what_the_fleet_wants() => Check(plan =>
    {
        if (plan.Plan().Frozen.Length > 0 || !plan.Context.Deferred.IsEmpty)
        {
            return true;
        }

        DomainContent after = After(plan);
        bool noneCrashed = after.Owned.All(record => plan.Fleet.NodeByAddress(record.Address) is { Health: not NodeHealth.Crashed });
        bool onceEach = after.Owned.DistinctBy(record => record.Address).Count() == after.Owned.Length;
        bool allServing = plan.Fleet.Nodes.Values.Where(node => Serves(plan.Fleet, node)).All(node =>
            after.Owned.Concat(after.Foreign).Any(record => record.Address == node.Address));
        return noneCrashed && onceEach && allServing;
    });

    [Test]
    public void A_record_of_a_newer_term_stops_everything() => Check(plan =>
        plan.Content.Owned.All(record => record.Owner!.Term <= plan.Context.Term) || plan.Plan() is { Changes.IsEmpty: true, Frozen.Length: > 0 });

    private static void Check(Func<PlanCase, bool> property) =>
        Prop.ForAll(PlanGenerator.Cases, property).Check(Config.QuickThrowOnFailure.WithMaxTest(SeedCount.Of(2_000)));

    private static DomainContent After(PlanCase plan) =>
        plan.Plan().Changes.Aggregate(plan.Content, (content, change) => content.After(change, plan.Context.Term));

    private static bool Serves(FleetData fleet, DomainRecord record) => fleet.NodeByAddress(record.Address) is { } node && Serves(fleet, node);

    private static bool Serves(FleetData fleet, FleetNode node) =>
        node.Health == NodeHealth.Healthy && ServiceElectorate.Judge(fleet, node.Name) != ServiceState.Down;
}
