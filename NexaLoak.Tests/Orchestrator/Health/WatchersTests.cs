using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Who watches whom, and whose word counts.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class WatchersTests
{
    [Test]
    public void In_a_small_fleet_everybody_watches_everybody()
    {
        FleetData fleet = LargeFleet.Of(8);
        Assert.That(fleet.Nodes.Keys.Select(name => Watchers.Of(fleet, name).Count), Is.All.EqualTo(7));
        Assert.That(Watchers.TargetsOf(fleet, "n3").Count(), Is.EqualTo(8));
    }

    [Test]
    public void In_a_large_one_each_server_is_watched_by_seven_of_whom_two_vote_and_nobody_by_himself()
    {
        FleetData fleet = LargeFleet.Of(250);
        foreach (FleetNode node in fleet.Nodes.Values)
        {
            IReadOnlyList<string> watchers = Watchers.Of(fleet, node.Name);
            Assert.That(watchers, Has.Count.EqualTo(7).And.Unique.And.No.Member(node.Name));
            Assert.That(watchers.Count(name => fleet.Membership.Votes(fleet.Nodes[name])), Is.EqualTo(2), node.Name);
            Assert.That(watchers.All(name => Watchers.TargetsOf(fleet, name).Contains(node)), Is.True, node.Name);
        }

        Assert.That(fleet.Nodes.Values.Where(fleet.Membership.Votes).Select(node => Watchers.TargetsOf(fleet, node.Name).Count()), Is.All.InRange(60, 150));
    }

    [Test]
    public void Whoever_is_not_heard_watches_nobody()
    {
        FleetData fleet = LargeFleet.Of(50);
        string[] before = [.. Watchers.Of(fleet, "n20")];
        FleetNode lost = fleet.Nodes[before[^1]] with { Control = ControlState.Unreachable };
        FleetData after = fleet with { Nodes = fleet.Nodes.SetItem(lost.Name, lost) };
        Assert.That(Watchers.Of(after, "n20"), Has.Count.EqualTo(7).And.No.Member(lost.Name));
        Assert.That(Watchers.Of(after, "n20").Except(before).Count(), Is.EqualTo(1));
    }

    [Test]
    public void Servers_without_a_vote_can_not_take_another_out_of_the_domain()
    {
        FleetData fleet = LargeFleet.Of(50);
        string[] exits = [.. Watchers.Of(fleet, "n20").Where(name => !fleet.Membership.Votes(fleet.Nodes[name]))];
        FleetData slandered = fleet with { Reports = fleet.Reports.AddRange(exits.Select(name => Report(name, ServiceState.Down))) };
        Assert.That(exits, Has.Length.EqualTo(5));
        Assert.That(ServiceElectorate.Judge(slandered, "n20"), Is.EqualTo(ServiceState.Unknown));

        string voter = Watchers.Of(fleet, "n20").Except(exits).First();
        FleetData confirmed = slandered with { Reports = slandered.Reports.AddRange([Report(voter, ServiceState.Down)]) };
        Assert.That(ServiceElectorate.Judge(confirmed, "n20"), Is.EqualTo(ServiceState.Down));
    }

    private static KeyValuePair<ReportKey, ServiceReport> Report(string observer, ServiceState state) =>
        KeyValuePair.Create(new ReportKey(observer, "n20"), new ServiceReport(state, 1));
}
