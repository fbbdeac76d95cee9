using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>A server's title and country in the replicated state.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LocationTests
{
    private readonly FleetState _state = new();

    private FleetData Fleet => _state.View.Fleet;

    private FleetNode Node => Fleet.Nodes["n1"];

    [SetUp]
    public void Register() => _state.Send(FleetBuilder.Register(1));

    [Test]
    public void The_operators_country_wins_until_it_is_cleared()
    {
        _state.Send(FleetBuilder.Agree());
        Edit(new() { Country = "de" });
        Edit(new() { Title = "Frankfurt" });
        _state.Send(FleetBuilder.Register(1));
        _state.Send(new Command { DescribeNode = new() { Country = "nl" } });

        Assert.That((Node.Title, Node.Profile.Country, Node.ReportedProfile.Country), Is.EqualTo(("Frankfurt", "de", "nl")));
        Assert.That(FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(_state.View)).Fleet.Nodes["n1"], Is.EqualTo(Node));

        Edit(new() { Country = "" });
        Assert.That((Node.Title, Node.Profile.Country), Is.EqualTo(("Frankfurt", "nl")));
    }

    [TestCase("gb", true)]
    [TestCase("uk", true)]
    [TestCase("nl", false)]
    public void The_server_moves_to_the_pool_of_its_new_country(string pool, bool isMember)
    {
        _state.Send(FleetBuilder.Agree());
        _state.Send(new Command { DescribeNode = new() { Country = "nl" } });
        Edit(new() { Country = "gb" });

        Assert.That(FleetPools.IsIn(Fleet, Node, pool), Is.EqualTo(isMember));
    }

    [Test]
    public void Nothing_changes_before_the_fleet_version_is_active()
    {
        _state.Send(new Command { AgreeOnKinds = new() { Kinds = { CommandKinds.Known.Where(kind => kind < 600) } } });
        _state.Send(new Command { DescribeNode = new() { Country = "gb" } });
        FleetData before = Fleet;

        Assert.That(Edit(new() { Title = "London" }).Reason, Does.Contain("not active"));
        Assert.That(Fleet, Is.SameAs(before));
        Assert.That(FleetPools.IsIn(Fleet, Node, "uk"), Is.False);
        Assert.That((FleetVersion.IsActive(Fleet, 6), CommandKinds.AwaitsFinish(Fleet)), Is.EqualTo((false, true)));

        _state.Send(FleetBuilder.Agree());
        Assert.That((FleetVersion.IsActive(Fleet, 6), FleetVersion.IsActive(Fleet, FleetVersion.Latest + 1)), Is.EqualTo((true, false)));
    }

    private CommandReply Edit(EditServer edit) => _state.Send(new Command { EditServer = new(edit) { Name = "n1" } });
}
