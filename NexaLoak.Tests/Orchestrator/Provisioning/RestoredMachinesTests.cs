using Google.Protobuf;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>After a restore or a recovery the operator decides what is deleted.</summary>
[TestFixture(true)]
[TestFixture(false)]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class RestoredMachinesTests(bool isUpgradeFinished)
{
    [Test]
    public async Task Younger_servers_stay_until_the_operator_decides([Values] bool isRestore)
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        await fleet.JoinAsync("own", "192.0.2.77");
        FleetData backup = fleet.Fleet;
        await fleet.ProvisionAsync();
        await fleet.ProvisionAsync();

        fleet.GoBackTo(backup, isRestore);
        fleet.Remove("own");
        fleet.Send(new Command { ConfirmNodes = new() });
        await fleet.UntilAsync(
            () => fleet.Alerts.Contains("clouds keep one/m2", StringComparison.Ordinal) && !fleet.Fleet.Nodes.ContainsKey("own"),
            "status names the servers");
        await fleet.PassAsync(minutes: 90);
        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(2));
        Assert.That((KeepsRunning("one-1"), KeepsRunning("own")), Is.EqualTo((true, false)));
        await Assert.ThatAsync(() => fleet.Deletions.AllowAsync(default), Throws.TypeOf<OperatorException>().With.Message.Contains("m1"));

        await fleet.Deletions.KeepAsync("one/m1", default);
        await fleet.Deletions.DeleteAsync("one/m2", default);
        await fleet.UntilAsync(() => fleet.Cloud.Servers.Count == 1 && fleet.Alerts.Length == 0, "the second is deleted");
        await fleet.Deletions.AllowAsync(default);
        foreach (string entries in (string[])["renamed=token", "finished=rotated"])
        {
            fleet.Configure(entries);
            fleet.ChangeLeader();
            fleet.Cloud.Plant(entries);
            await fleet.UntilAsync(() => fleet.Cloud.Servers.All(one => one.Server.Id != entries), "the sweep deletes again");
            Assert.That(fleet.Cloud.Servers.Select(one => one.Server.Id), Is.EqualTo(["m1"]));
            Assert.That(KeepsRunning("one-1"), Is.True);
            fleet.Send(FleetBuilder.Agree());
        }

        await fleet.JoinAsync("back", fleet.Cloud.Servers.Single().Server.Address);
        Assert.That(KeepsRunning("stranger"), Is.EqualTo(!isUpgradeFinished), "a kept server that has rejoined is a member like any other");

        fleet.GoBackTo(fleet.Fleet, isRestore);
        Assert.That(DeletionRules.ArePaused(fleet.Fleet, fleet.Term), Is.True, "each restore needs a decision of its own");

        bool KeepsRunning(string name) => DeletionRules.MayBeYoungerThanState(fleet.Fleet, ByteString.CopyFromUtf8(name), fleet.Term);
    }

    [Test]
    [Long]
    public async Task A_provisioned_voter_and_an_order_that_was_unfinished_in_the_backup_stay([Values] bool isRestore)
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine voter = await fleet.ProvisionAsync();
        fleet.Send(new Command { SetVoters = new() { RaftIds = { 1, 2, fleet.Fleet.Nodes[voter.Name].RaftId } } });
        FleetData? backup = null;
        fleet.When(MachineStage.Reached, () => backup = fleet.Fleet);
        await fleet.ProvisionAsync();
        await fleet.PassAsync(minutes: 30);

        fleet.GoBackTo(backup!, isRestore);
        string server = isRestore ? "one/m2" : "one-2";
        await fleet.UntilAsync(() => fleet.Alerts.Contains($"clouds delete {server}", StringComparison.Ordinal), "status names it");
        await fleet.PassAsync(minutes: 30);
        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(2));

        await fleet.Deletions.DeleteAsync(server, default);
        await fleet.UntilAsync(() => fleet.Cloud.Servers is [{ Server.Id: "m1" }], "only that one is deleted");
    }

    [Test]
    public async Task A_younger_server_at_the_address_of_a_restored_member_needs_a_decision_too()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Start();
        Machine member = await fleet.ProvisionAsync();
        fleet.GoBackTo(fleet.Fleet, isRestore: true);
        fleet.Cloud.Lose(member.MachineId);
        fleet.Cloud.Plant("younger", address: member.Address);
        await fleet.PassAsync(minutes: 1);
        await AssertRefusedAsync($"nexaloak servers remove {member.Name}");

        fleet.Remove(member.Name);
        fleet.Send(new Command { ConfirmNodes = new() });
        await fleet.UntilAsync(() => !fleet.Fleet.Nodes.ContainsKey(member.Name), "the member has left");
        await AssertRefusedAsync("Decide on one/younger");

        Task AssertRefusedAsync(string remedy) =>
            Assert.ThatAsync(() => fleet.Deletions.AllowAsync(default), Throws.TypeOf<OperatorException>().With.Message.Contains(remedy));
    }

    [Test]
    public async Task A_restore_discards_a_decision_to_delete()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        FleetData empty = fleet.Fleet;
        await fleet.ProvisionAsync();
        fleet.GoBackTo(empty, isRestore: true);
        await fleet.UntilAsync(() => fleet.Alerts.Contains("clouds delete one/m1", StringComparison.Ordinal), "status names the server");
        fleet.Cloud.RefusesDeletions = true;
        await fleet.Deletions.DeleteAsync("one/m1", default);

        fleet.GoBackTo(fleet.Fleet, isRestore: true);
        await fleet.UntilAsync(() => fleet.Alerts.Contains("clouds keep one/m1", StringComparison.Ordinal), "it is undecided again");
        fleet.Cloud.RefusesDeletions = false;
        await fleet.PassAsync(minutes: 30);

        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_need_that_was_met_after_the_backup_gets_a_server_of_its_own()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Crash(2);
        FleetData backup = fleet.Fleet;
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        await fleet.UntilSettledAsync();

        fleet.GoBackTo(backup, isRestore: false);
        await fleet.UntilAsync(() => fleet.Machines is [{ Stage: MachineStage.Serving }], "the fleet heals while deletions are paused");

        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(2));
    }
}
