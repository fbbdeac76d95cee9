using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

[TestFixture]
internal sealed class DomainPlannerTests
{
    private static readonly PlanContext Context = new("c1", "vpn.example.com", 5, Deferred: [], FleetBuilder.Time);

    [Test]
    public void Additions_come_before_removals()
    {
        DomainPlan plan = Plan(Fleet(4, crashed: [1]), Owned("a", 1), Owned("b", 2), Owned("c", 3));
        Assert.That(Texts(plan), Is.EqualTo(["assign 10.0.0.4 to n4", "unassign 10.0.0.1 of n1, record a (Crashed)"]));
    }

    [Test]
    public void The_last_address_that_serves_stays()
    {
        DomainPlan plan = Plan(Fleet(2, crashed: [1, 2]), Owned("a", 1), Owned("b", 2));
        Assert.That(plan.Changes, Is.Empty);
        Assert.That(plan.Frozen, Does.Contain("10.0.0.1, 10.0.0.2").And.Contain("would leave no working address in DNS"));
    }

    [Test]
    public void Any_number_of_crashed_servers_leave_beside_one_that_works()
    {
        DomainPlan plan = Plan(Fleet(3, crashed: [1, 2]), Owned("a", 1), Owned("b", 2), Owned("c", 3));
        Assert.That(Texts(plan), Is.EqualTo(["unassign 10.0.0.1 of n1, record a (Crashed)", "unassign 10.0.0.2 of n2, record b (Crashed)"]));
        Assert.That(plan.Frozen, Is.Empty);
    }

    [Test]
    public void A_server_that_drains_for_a_restart_does_not_satisfy_the_guard()
    {
        DomainPlan plan = Plan(Fleet(2, crashed: [1]) with { RestartDrains = ["n2"] }, Owned("b", 2));
        Assert.That(plan.Changes, Is.Empty);
        Assert.That(plan.Notes, Is.EqualTo(new Dictionary<string, string> { ["10.0.0.2"] = plan.Frozen }));
    }

    [TestCase(false, ExpectedResult = 1)]
    [TestCase(true, ExpectedResult = 0)]
    public int An_operators_record_of_a_working_server_satisfies_the_guard_unless_it_is_proxied(bool isProxied) =>
        Plan(Fleet(2, crashed: [1]), Owned("a", 1), Owned("b", 2) with { Owner = null, IsProxied = isProxied }).Changes.Length;

    [Test]
    public void A_banned_server_returns_when_the_last_other_one_fails()
    {
        var fleet = new BannedFleet(2);
        for (int round = 0; round < 5; round++)
        {
            fleet.Round(["AS1"], 1);
        }

        Assert.That(Plan(fleet.Fleet, Owned("b", 2)).Changes, Is.Empty);
        fleet.State.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        DomainPlan plan = Plan(fleet.Fleet, Owned("b", 2));
        Assert.That(Texts(plan), Is.EqualTo(["assign 10.0.0.1 to n1", "unassign 10.0.0.2 of n2, record b (Crashed)"]));
        Assert.That(plan.Frozen, Does.Contain("banned servers"));
    }

    [Test]
    public void The_newest_of_two_records_for_an_address_stays()
    {
        DomainPlan plan = Plan(Fleet(1, crashed: []), Owned("a", 1, term: 2), Owned("b", 1, term: 4), Owned("c", 1, term: 4));
        Assert.That(Texts(plan), Is.EquivalentTo(
            ["unassign 10.0.0.1 of n1, record a (Duplicate)", "unassign 10.0.0.1 of n1, record c (Duplicate)"]));
    }

    [Test]
    public void An_address_that_no_node_has_any_more_is_removed()
    {
        DomainPlan plan = Plan(Fleet(1, crashed: []), Owned("a", 1), new DomainRecord("z", "10.0.0.77", new RecordOwner("c1", "n1", 3), 60));
        Assert.That(Texts(plan), Is.EqualTo(["unassign 10.0.0.77 of n1, record z (Stale)"]));
    }

    [Test]
    public void An_address_in_a_foreign_record_is_reported_and_left_alone()
    {
        DomainPlan plan = Plan(Fleet(2, crashed: [2]), new DomainRecord("x", "10.0.0.1", null, 60), new DomainRecord("y", "10.0.0.2", null, 60));
        Assert.That(plan.Changes, Is.Empty);
        Assert.That(plan.Notes, Is.EqualTo(new Dictionary<string, string>
        {
            ["10.0.0.1"] = "vpn.example.com has a manual record for n1: the fleet did not create the record, "
                + "and does not change it. Run 'nexaloak dns adopt' to let the fleet manage it.",
            ["10.0.0.2"] = "n2 has crashed, but its address stays in vpn.example.com: the fleet did not create the record, "
                + "and does not change it. Run 'nexaloak dns adopt' to let the fleet manage it.",
        }));
    }

    [Test]
    public void A_node_without_a_verdict_gets_no_record_and_keeps_one()
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Register(1), 1);
        log.Send(FleetBuilder.Register(2), 2);
        Assert.That(Plan(log.State.View.Fleet, Owned("b", 2)).Changes, Is.Empty);
    }

    private static NexaLoak.Orchestrator.Fleet.FleetData Fleet(int count, int[] crashed)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(count);
        foreach (int node in crashed)
        {
            log.Send(FleetBuilder.Judge(node, NodeHealth.Crashed, ControlState.Unreachable));
        }

        return log.State.View.Fleet;
    }

    private static DomainRecord Owned(string id, int node, ulong term = 3) =>
        new(id, FleetBuilder.Address(node), new RecordOwner("c1", $"n{node}", term), 60);

    private static DomainPlan Plan(NexaLoak.Orchestrator.Fleet.FleetData fleet, params DomainRecord[] records) =>
        DomainPlanner.Plan(fleet, new DomainContent("c1", 60, records), Context);

    private static IEnumerable<string> Texts(DomainPlan plan) => plan.Changes.Select(change => change.ToString());
}
