using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>No change of names makes the fleet take one server for another.</summary>
[TestFixture(true)]
[TestFixture(false)]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class MachineIdentityTests(bool isUpgradeFinished)
{
    [TestCase("renamed=token")]
    [TestCase("large=token one=token")]
    [TestCase("one=token second=rotated")]
    [TestCase("renamed=rotated")]
    [TestCase("one=other two=token")]
    [Long]
    public async Task A_server_survives_a_changed_config_and_can_still_be_moved_and_deleted(string entries)
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Cloud.Other!.Plant("m1", order: "");
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        Machine machine = await fleet.ProvisionAsync();

        fleet.Configure(entries);
        fleet.ChangeLeader();
        fleet.Ban(machine.Name);
        await fleet.UntilAsync(() => fleet.Standing.Single().NextAddress.Length > 0, "it gets another address");
        fleet.TakeAddress(fleet.Standing.Single());
        fleet.Cloud.Plant("stray");
        await fleet.UntilAsync(() => fleet.Cloud.Servers.All(one => one.Server.Id != "stray"), "a sweep has run");
        Assert.That(fleet.Cloud.Servers.Select(one => one.Server.Id), Is.EqualTo(["m1"]));

        fleet.Remove(machine.Name);
        await fleet.UntilSettledAsync(serving: 0);
        Assert.That(fleet.Cloud.Other.Servers, Has.Count.EqualTo(1), "another provider's server with the same ID stays");
    }

    [TestCase("one=other", false)]
    [TestCase("two=other", true)]
    [Long]
    public async Task A_server_whose_account_left_the_config_is_not_reported_as_deleted(string entries, bool forgets)
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine machine = await fleet.ProvisionAsync();

        fleet.Configure(entries);
        fleet.Remove(machine.Name);
        await fleet.PassAsync(minutes: 10);
        await fleet.UntilAsync(() => fleet.Alerts.Contains("add its account to the config again", StringComparison.Ordinal),
            "the operator is alerted");

        if (forgets)
        {
            await fleet.Deletions.ForgetAsync(machine.Name, default);
            Assert.That(fleet.Standing, Is.Empty);
        }

        fleet.Configure("back=token");
        await fleet.UntilSettledAsync(serving: 0);
    }

    [Test]
    public async Task A_new_server_that_starts_slowly_gets_no_successor()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Start();
        fleet.When(MachineStage.Joined, () => fleet.Crash(fleet.Machines[0].Name));
        fleet.Crash(3);
        await fleet.UntilAsync(() => fleet.Machines.Any(machine => machine.Stage == MachineStage.Joined), "it has joined");

        await fleet.PassAsync(minutes: 2);

        Assert.That(fleet.Machines.Select(machine => machine.Stage), Is.EqualTo([MachineStage.Joined]));
    }

    [Test]
    public async Task A_new_server_with_the_name_of_a_replaced_one_stays()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine first = await fleet.ProvisionAsync();
        fleet.Crash(first.Name);
        await fleet.UntilAsync(() => !fleet.Machines[0].IsStanding, "it is replaced and deleted");

        await fleet.JoinAsync(first.Name, "192.0.2.77");
        await fleet.ProvisionAsync();

        Assert.That(fleet.Fleet.Nodes.GetValueOrDefault(first.Name)?.RemovalDueUnixMs, Is.Zero);
    }

    [Test]
    public async Task A_failing_order_does_not_remove_a_member_that_took_its_name()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Servers.ScriptCode = 1;
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        fleet.Crash(2);
        await fleet.UntilAsync(() => fleet.Machines.Count > 0, "a server is ordered");

        await fleet.JoinAsync("one-1", "192.0.2.77");
        await fleet.PassAsync(minutes: 30);

        Assert.That(fleet.Fleet.Nodes.GetValueOrDefault("one-1")?.RemovalDueUnixMs, Is.Zero);
        Assert.That(fleet.Alerts, Does.Contain("Another server joined as one-1"));
    }

    [Test]
    [Long]
    public async Task A_server_that_has_served_is_not_deleted_because_its_new_address_stays_untested()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine machine = await fleet.ProvisionAsync();
        fleet.Ban(machine.Name);
        await fleet.UntilAsync(() => fleet.Standing.Single().NextAddress.Length > 0, "it gets another address");

        var take = new TakeAddress { Address = fleet.Standing.Single().NextAddress };
        fleet.Send(new Command { TakeAddress = take }, fleet.Fleet.Nodes[machine.Name].RaftId);
        await fleet.PassAsync(minutes: 60);
        await fleet.UntilAsync(() => fleet.Machines[0].Stage != MachineStage.Joined, "the test times out");

        Assert.That(fleet.Machines[0].Stage, Is.EqualTo(MachineStage.Serving));
    }

    [Test]
    public async Task The_sweep_deletes_a_duplicate_but_no_server_that_a_member_runs_on()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Cloud.Plant("member", address: fleet.Fleet.Nodes["n3"].Address);
        await fleet.PassAsync(minutes: 1); // It shows its address once it has booted.
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        Machine machine = await fleet.ProvisionAsync();

        fleet.Cloud.Plant("duplicate", machine.Id);
        await fleet.UntilAsync(() => fleet.Cloud.Servers.All(one => one.Server.Id != "duplicate"), "the duplicate is deleted");

        Assert.That(fleet.Cloud.Servers.Select(one => one.Server.Id), Is.EqualTo(["member", "m1"]));
    }
}
