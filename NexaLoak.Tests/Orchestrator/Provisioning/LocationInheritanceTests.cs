using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Which replacements keep a server's title and country.</summary>
internal sealed class LocationInheritanceTests
{
    private static readonly AssignedLocation Frankfurt = new("Frankfurt", "de");

    [TestCase(null, "one/fsn1", true)]
    [TestCase(null, "one/hel1", false)]
    [TestCase(null, "one/a", false)]
    [TestCase("a", "one/a", true)]
    [TestCase("a", "two/a", false)]
    [TestCase("fra1", "two/fra", true)]
    [TestCase("fra1", "one/fsn1", false)]
    public async Task Only_a_replacement_in_the_same_place_keeps_them(string? region, string place, bool keeps)
    {
        await using var fleet = new RentingFleet();
        Edit(fleet, "n3");
        FleetData state = fleet.Fleet;
        if (region is not null)
        {
            var machine = new Machine
            {
                Id = "1",
                Name = "n3",
                Cloud = "one",
                Region = region,
                Address = state.Nodes["n3"].Address,
                Stages = [new StageTime(MachineStage.Serving, 1)],
            };
            state = state with { Machines = state.Machines.With(machine) };
        }

        AssignedLocation kept = LocationInheritance.From(state, state.Nodes["n3"], place.Split('/')[0], place.Split('/')[1]);

        Assert.That(kept, Is.EqualTo(keeps ? Frankfurt : AssignedLocation.None));
    }

    [Test]
    public async Task A_replacement_is_ordered_in_the_same_region_and_has_them_before_it_serves([Values] bool leavesFirst)
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Limits is not null, "the limits are known");
        fleet.Send(
            new Command
            {
                OrderMachine = new()
                {
                    Id = new string('a', 16),
                    Cloud = "one",
                    Region = "b",
                },
            }
        );
        await fleet.UntilSettledAsync();
        string old = fleet.Machines[0].Name;
        Edit(fleet, old);
        AssignedLocation? onJoining = null;
        fleet.When(MachineStage.Reached, () =>
        {
            if (leavesFirst)
            {
                fleet.Remove(old);
                fleet.Send(new Command { ForgetNode = new() { Name = old } });
            }

            fleet.When(MachineStage.Joined, () => onJoining = fleet.Fleet.Nodes[fleet.Machines[1].Name].Assigned);
        });

        Machine successor = await fleet.ProvisionAsync(replaces: old);

        Assert.That((successor.Region, onJoining), Is.EqualTo(("b", Frankfurt)));
        Assert.That(fleet.Fleet.Nodes.ContainsKey(old), Is.EqualTo(!leavesFirst));
        FleetData restored = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(fleet.Log.State.View)).Fleet;
        Assert.That(restored.Machines.Machines[successor.Id].Inherited, Is.EqualTo(Frankfurt));
    }

    private static void Edit(RentingFleet fleet, string name) =>
        fleet.Send(
            new Command
            {
                EditServer = new()
                {
                    Name = name,
                    Title = Frankfurt.Title,
                    Country = Frankfurt.Country,
                },
            }
        );
}
