using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>Which servers of a large fleet the domain shows.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PublishedChoiceTests
{
    [Test]
    public void A_name_shows_25_of_250_servers_and_each_that_fails_is_replaced()
    {
        FleetData fleet = LargeFleet.Of(250);
        FleetNode[] shown = [.. PublishedChoice.Additions(fleet, [], 25)];
        Assert.That(shown, Has.Length.EqualTo(25).And.Unique);
        Assert.That(PublishedChoice.Additions(fleet, [.. shown.Select(node => node.Address)], 25), Is.Empty);

        FleetNode lost = shown[3] with { Health = NodeHealth.Crashed };
        FleetData after = fleet with { Nodes = fleet.Nodes.SetItem(lost.Name, lost) };
        Assert.That(PublishedChoice.Additions(after, [.. shown.Select(node => node.Address)], 25), Has.Count.EqualTo(1));
    }

    [Test]
    public void Those_that_are_shown_stand_in_different_places()
    {
        FleetData fleet = LargeFleet.Of(40);
        fleet = fleet with
        {
            Nodes = fleet.Nodes.SetItems(fleet.Nodes.Select(node =>
                KeyValuePair.Create(node.Key, node.Value with { Profile = node.Value.Profile with { Provider = $"p{node.Value.RaftId % 8}" } }))),
        };
        Assert.That(PublishedChoice.Additions(fleet, [], 8).Select(node => node.Profile.Provider), Is.Unique);
    }
}
