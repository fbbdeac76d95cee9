using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AdminNameTests
{
    private const string Admin = "office.example.com";

    private FleetData _fleet = new BannedFleet().Fleet;

    [SetUp]
    public void AddMainName() => Assert.That(Send(SetName("vpn.example.com")), Is.Empty);

    [Test]
    public void It_leads_only_to_voters_that_the_leader_reaches_and_users_never_get_it()
    {
        Assert.That(Send(SetAdmin(Admin)), Is.Empty);
        Assert.That(Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable)), Is.Empty);
        _fleet = _fleet with { Membership = _fleet.Membership with { Voters = [1, 2, 3] } };

        DomainPlan plan = DomainPlanner.Plan(
            _fleet,
            new DomainContent("c1", 60, []),
            new PlanContext("c1", Admin, 1, [], FleetBuilder.Time)
        );

        Assert.That(plan.Changes.Select(change => change.Subject.Node), Is.EquivalentTo(["n1", "n3"]));
        Assert.That(FleetPools.Behind(_fleet, Admin).Nodes.Keys, Is.EqualTo(["n1", "n3"]));
        Assert.That(_fleet.CommonNames, Is.EqualTo(["vpn.example.com"]));
        Assert.That(Extract.For(_fleet, "n5").Names.Admin, Is.Empty);
    }

    [TestCase(false, new[] { 3 }, "n1 n2 n3")]
    [TestCase(true, new[] { 3 }, "n1 n2")]
    [TestCase(true, new[] { 1, 2, 3 }, "n1 n2 n3")]
    public void With_the_dashboard_it_avoids_banned_voters_while_another_works(bool isServed, int[] banned, string expected)
    {
        Assert.That(Send(SetAdmin(Admin)), Is.Empty);
        foreach (int node in banned)
        {
            var confirm = new SettleBan { Name = $"n{node}", IsBanned = true };
            Assert.That(Send(new Command { SettleBan = confirm }), Is.Empty);
        }

        _fleet = _fleet with
        {
            Membership = _fleet.Membership with { Voters = [1, 2, 3] },
            Access = _fleet.Access with { Dashboard = isServed ? DashboardMode.On : DashboardMode.Off },
        };
        var context = new PlanContext("c1", Admin, 1, [], FleetBuilder.Time);

        DomainPlan plan = DomainPlanner.Plan(_fleet, new DomainContent("c1", 60, []), context);

        Assert.That(plan.Changes.Select(change => change.Subject.Node), Is.EquivalentTo(expected.Split(' ')));
    }

    [Test]
    public void The_exit_nodes_certificate_never_covers_it()
    {
        Assert.That(Send(SetAdmin("office.vpn.example.com")), Does.StartWith("Exit nodes hold a certificate"));
        Assert.That(Send(SetAdmin("vpn.example.com")), Does.Contain("already points"));
        Assert.That(Send(SetAdmin(Admin)), Is.Empty);
        Assert.That(Send(SetName("example.com")), Does.StartWith("Exit nodes would get"));
        Assert.That(Send(SetName(Admin)), Does.StartWith("Exit nodes would get"));
    }

    [Test]
    public void There_is_one_until_it_is_retired([Values] bool leavesRecords)
    {
        Assert.That(Send(SetAdmin(Admin)) + Send(SetAdmin(Admin)), Is.Empty);
        Assert.That(Send(SetAdmin("other.example.com")), Does.Contain($"dns remove {Admin}"));

        var retire = new RetireName { Name = Admin, LeaveRecords = leavesRecords };
        Assert.That(Send(new Command { RetireName = retire }), Is.Empty);

        Assert.That(Send(SetAdmin("other.example.com")), Is.Empty);
    }

    private static Command SetAdmin(string name) => new() { SetAdminName = new SetAdminName { Name = name } };

    private static Command SetName(string name) =>
        new()
        {
            SetName = new SetName { Name = name, IsPrimary = true },
        };

    // Returns the reason of a refusal. The state passes through a snapshot, as in a restart.
    private string Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, FleetBuilder.Time);
        (FleetData after, CommandReply reply) = FleetCommands.Apply(_fleet, command, 1);
        _fleet = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(1, after))).Fleet;
        return reply.Reason;
    }
}
