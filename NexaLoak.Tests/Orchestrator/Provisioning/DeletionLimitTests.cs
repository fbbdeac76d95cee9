using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Deletions are limited in number and in the requests that they cost.</summary>
[TestFixture(true)]
[TestFixture(false)]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class DeletionLimitTests(bool isUpgradeFinished)
{
    [Test]
    public async Task Automatic_deletions_share_one_limit_that_spares_the_operator_and_does_not_stop_replacements()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        Array.ForEach(["a", "b", "c", "d"], id => fleet.Cloud.Plant(id));
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        Machine crashed = await fleet.ProvisionAsync(), replaced = await fleet.ProvisionAsync();

        fleet.Crash(crashed.Name);
        await fleet.UntilAsync(() => fleet.Machines.Count(machine => machine.ServedUnixMs != 0) == 3, "it has a successor");
        await fleet.ProvisionAsync(replaces: replaced.Name);
        await fleet.PassAsync(minutes: 10);
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Of(replaced.Name) is null, "the operator's replacement is done");
        Assert.That(fleet.Cloud.Servers.Select(one => one.Server.Id), Is.EqualTo(["d", "m1", "m3", "m4"]));
        if (isUpgradeFinished)
        {
            var retire = new Command { RetireMember = new() { RaftId = fleet.Fleet.Nodes[crashed.Name].RaftId } };
            Assert.That(fleet.Send(retire).Reason, Does.Contain("limits.deletionsPerHour"), "the state machine refuses any leader");
            Assert.That(
                fleet.Alerts, Does.Contain("limits.deletionsPerHour").And.Contain("nexaloak servers remove one-1").And.Contain("one/d"));
        }
        else
        {
            Assert.That(fleet.Log.Entries.Max(entry => Command.Parser.ParseFrom(entry.Command).KindCase),
                Is.LessThanOrEqualTo(Command.KindOneofCase.SetNextHops));
        }

        await fleet.PassAsync(minutes: 50);
        await fleet.UntilSettledAsync(serving: 2);
    }

    [Test]
    [Long]
    public async Task A_replaced_server_that_recovers_while_its_deletion_waits_stays()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine recovering = await fleet.ProvisionAsync();
        fleet.GoBackTo(fleet.Fleet, isRestore: false);
        fleet.Crash(recovering.Name);
        await fleet.UntilAsync(() => fleet.Machines.Count(machine => machine.ServedUnixMs != 0) == 2, "it has a successor");
        await fleet.UntilAsync(() => MachineMembers.Superseded(fleet.Fleet).Any(), "only the pause keeps it");

        var healthy = new JudgeNode { Name = recovering.Name, Health = NodeHealth.Healthy, Control = ControlState.Reachable };
        fleet.Send(new Command { JudgeNode = healthy });
        await fleet.Deletions.AllowAsync(default);
        await fleet.PassAsync(minutes: 30);

        Assert.That(MachineMembers.Superseded(fleet.Fleet), Is.Empty);
        Assert.That(fleet.Fleet.Nodes[recovering.Name].RemovalDueUnixMs, Is.Zero);
        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(2));
    }

    [Test]
    [Long]
    public async Task A_refused_deletion_backs_off_and_raises_an_alert()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        Machine machine = await fleet.ProvisionAsync();
        int attempts = 0;
        fleet.Cloud.OnDone = _ => Interlocked.Increment(ref attempts);
        fleet.Cloud.RefusesDeletions = true;

        fleet.Remove(machine.Name);
        fleet.Cloud.Plant("stray");
        await fleet.PassAsync(minutes: 12);
        await fleet.UntilAsync(() => fleet.Alerts.Contains("one-1 is stuck", StringComparison.Ordinal), "the operator is alerted");

        Assert.That(fleet.Alerts, Does.Contain("the server is protected"));
        Assert.That(attempts, Is.InRange(2, 36));
        fleet.Cloud.RefusesDeletions = false;
        await fleet.UntilSettledAsync(serving: 0);
    }

    [Test]
    public async Task Two_requests_for_one_size_scale_once()
    {
        await using var fleet = RentingFleet.StartEager(isUpgradeFinished);
        await fleet.ProvisionAsync();
        FleetData seenByBoth = fleet.Fleet;

        await fleet.Orders.ScaleAsync(seenByBoth, 6, TimeSpan.Zero, default);
        await fleet.Orders.ScaleAsync(seenByBoth, 6, TimeSpan.Zero, default);
        Assert.That(fleet.Machines, Has.Count.EqualTo(3));
        await fleet.UntilSettledAsync(serving: 3);

        await fleet.Orders.ScaleAsync(fleet.Fleet, 5, TimeSpan.Zero, default);
        ulong other = fleet.Fleet.Nodes.Values.Last(node => node.RemovalDueUnixMs == 0).RaftId;
        Assert.That(fleet.Send(new Command { ScaleDown = new() { RaftIds = { other }, Staying = 6 } }).Accepted, Is.False);
        await fleet.UntilSettledAsync(serving: 2);
    }
}
