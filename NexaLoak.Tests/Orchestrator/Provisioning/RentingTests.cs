using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>However often the leader dies and whatever gets lost, one server comes of one need, and no other costs anything.</summary>
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class RentingTests
{
    private static readonly MachineStage[] Stages =
        [MachineStage.Ordered, MachineStage.Created, MachineStage.Addressed, MachineStage.Reached, MachineStage.Installed, MachineStage.Joined, MachineStage.Serving];

    private static IEnumerable<TestCaseData> Combinations =>
        from fault in Enum.GetValues<CloudFault>()
        from stage in Stages
        select new TestCaseData(fault, (int)stage).SetArgDisplayNames(fault.ToString(), stage.ToString());

    [TestCaseSource(nameof(Combinations))]
    [Long]
    public async Task One_server_comes_of_one_need(CloudFault fault, int stage)
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Fault = fault;
        fleet.Start();
        fleet.When((MachineStage)stage, fleet.ChangeLeader);

        fleet.Crash(2);
        await fleet.UntilSettledAsync();

        Machine machine = fleet.Standing.Single();
        Assert.That(fleet.Fleet.Nodes.Keys, Is.EqualTo(["n1", "n2", "n3", machine.Name]));
        Assert.That(fleet.Cloud.Servers.Single().Server.Id, Is.EqualTo(machine.MachineId));
        Assert.That(machine.MonthlyCents, Is.EqualTo(ScriptedCloud.MonthlyCents * fleet.Cloud.Servers.Count), "the bill");
        Assert.That(fleet.Servers.IsOpen(machine.Address), Is.False, "the door is closed behind the fleet");
        Assert.That(machine.Region, Is.EqualTo(fault == CloudFault.IsSoldOut ? "b" : "a"));
    }

    [TestCase("create")]
    [TestCase("bash")]
    [TestCase("nexaloak")]
    public async Task A_leader_that_dies_before_it_can_say_what_it_did_leaves_no_second_server(string deed)
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        bool isDone = false;
        fleet.Cloud.OnDone = fleet.Servers.OnCommand = done =>
        {
            if (!isDone && done.StartsWith(deed, StringComparison.Ordinal))
            {
                isDone = true;
                fleet.ChangeLeader();
            }
        };

        fleet.Crash(2);
        await fleet.UntilSettledAsync();

        Assert.That(isDone, Is.True);
        Assert.That(fleet.Cloud.Made, Is.EqualTo(1));
        Assert.That(fleet.Fleet.Nodes, Has.Count.EqualTo(4));
    }

    [TestCase(CloudFault.None)]
    [TestCase(CloudFault.LosesList)]
    [TestCase(CloudFault.LosesDeletion)]
    public async Task A_rented_server_that_crashed_is_replaced_and_given_back(CloudFault fault)
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        fleet.Crash(2);
        await fleet.UntilSettledAsync();
        string first = fleet.Standing.Single().Name;
        fleet.When(MachineStage.Deleting, fleet.ChangeLeader);

        fleet.Cloud.Fault = fault;
        fleet.Send(new Command { JudgeNode = new JudgeNode { Name = first, Health = NodeHealth.Crashed, Control = ControlState.Unreachable } });
        await fleet.UntilAsync(() => fleet.Fleet.Nodes.GetValueOrDefault(first) is { RemovalDueUnixMs: > 0 }, "the crashed one is to leave");
        Assert.That(fleet.Machines.Count(machine => machine.Stage == MachineStage.Serving), Is.EqualTo(2), "the new one comes before the old one goes");
        fleet.Send(new Command { ForgetNode = new ForgetNode { Name = first } });
        await fleet.UntilSettledAsync();

        Assert.That(fleet.Fleet.Nodes.Keys, Does.Not.Contain(first));
        Assert.That(fleet.Cloud.Made, Is.EqualTo(2));
    }

    [Test]
    public async Task A_banned_server_gets_another_address_first_and_a_successor_elsewhere_when_that_does_not_help()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        fleet.Crash(2);
        await fleet.UntilSettledAsync();
        Machine machine = fleet.Standing.Single();

        fleet.Ban(machine.Name);
        await fleet.UntilAsync(() => fleet.Fleet.Nodes[machine.Name].Requested is not null, "another address is rented and requested");
        fleet.TakeAddress(fleet.Standing.Single());
        await fleet.UntilSettledAsync();
        Machine moved = fleet.Standing.Single();
        Assert.That(fleet.Fleet.Nodes[machine.Name].Address, Is.EqualTo(moved.Address).And.Not.EqualTo(machine.Address));
        Assert.That(fleet.Fleet.Machines.Burned.Keys, Is.EqualTo([machine.Address]));

        fleet.Ban(machine.Name);
        await fleet.UntilAsync(() => fleet.Machines.Count(one => one.Stage == MachineStage.Serving) == 2, "another server is rented");

        Assert.That(fleet.Standing.Single(one => one.Name != machine.Name).Region, Is.Not.EqualTo(machine.Region), "where addresses are blocked the next one would be too");
    }

    [Test]
    public async Task The_retry_of_an_operators_order_keeps_the_chosen_provider()
    {
        await using var fleet = new RentingFleet();
        fleet.Servers.Packets = (1_000, 100);
        fleet.Start(entries: "one=other two=token");
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Limits is not null, "the limits are known");
        await fleet.Orders.CreateAsync(new(Cloud: "two"), CancellationToken.None);
        await fleet.UntilAsync(() => fleet.Machines.Count == 3, "the order is retried twice");

        Assert.That(fleet.Machines.Select(machine => machine.Cloud), Has.All.EqualTo("two"));
    }

    [Test]
    public async Task A_server_with_a_bad_line_or_a_script_that_fails_is_given_back_and_tried_anew()
    {
        await using var fleet = new RentingFleet();
        fleet.Servers.Packets = (1_000, 100);
        fleet.Start();
        fleet.Crash(2);
        await fleet.UntilAsync(() => fleet.Machines.Any(machine => machine.Failure.Contains("packet loss is too high",
            StringComparison.Ordinal)), "the line is found bad");
        fleet.Servers.Packets = (1_000, 0);
        await fleet.UntilSettledAsync();

        Assert.That(fleet.Cloud.Made, Is.EqualTo(2));
        Assert.That(fleet.Standing.Single().Tries, Is.EqualTo(2));
    }

    [Test]
    public async Task What_never_works_is_tried_three_times_and_nothing_is_left()
    {
        await using var fleet = new RentingFleet();
        fleet.Servers.Packets = (1_000, 100);
        fleet.Start();
        fleet.Crash(2);

        await fleet.UntilAsync(() => fleet.Machines.Count(machine => machine.Stage == MachineStage.Gone) == 3, "three tries");
        await fleet.Time.AdvanceSlowlyAsync(TimeSpan.FromMinutes(2));

        Assert.That(fleet.Cloud.Made, Is.EqualTo(3));
        Assert.That(fleet.Cloud.Servers, Is.Empty);
        Assert.That(fleet.Standing, Is.Empty);
    }

    [Test]
    public async Task A_script_that_fails_three_times_on_a_server_gets_another_one()
    {
        await using var fleet = new RentingFleet();
        fleet.Servers.ScriptCode = 100;
        fleet.Start();
        fleet.Crash(2);

        await fleet.UntilAsync(() => fleet.Machines.Any(machine => machine.Failure.Length > 0), "the first server is given back");
        Assert.That(
            fleet.Machines[0].Failure,
            Does.Contain("'bash' on 198.51.100.1").And.Contain("ended with 100: E: there is no such package. The full output is in "));
        Assert.That(fleet.Servers.Commands.Count(one => one.Input.Contains("echo set up", StringComparison.Ordinal)), Is.EqualTo(3));

        fleet.Servers.ScriptCode = 0;
        await fleet.UntilSettledAsync();
    }

    [Test]
    public async Task A_new_server_that_the_taker_of_a_voter_could_enter_gives_way_to_another_one()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        fleet.When(MachineStage.Reached, () =>
        {
            fleet.Time.Advance(TimeSpan.FromSeconds(1));
            fleet.Send(new Command { RemoveNode = new RemoveNode { Name = "n3", IsSeized = true, DueUnixMs = 1 } });
        });

        fleet.Crash(2);
        await fleet.UntilSettledAsync();

        Assert.That(fleet.Machines[0].Failure, Does.Contain("compromised voter"));
        Assert.That(fleet.Cloud.Made, Is.EqualTo(2));
    }

    [Test]
    public async Task A_forgotten_server_with_the_fleets_mark_is_told_of_and_deleted_after_a_while()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Plant("lost");
        fleet.Start(more: """ "orphanMinutes": 2, """);

        await fleet.UntilAsync(() => fleet.Fleet.Machines.Deletions.Unknown.Values.Any(server => server.Handle == "one/lost"),
            "the fleet tells of it");
        Assert.That(fleet.Cloud.Servers, Has.Count.EqualTo(1));
        await fleet.UntilAsync(() => fleet.Cloud.Servers.Count == 0 && fleet.Fleet.Machines.Deletions.Unknown.IsEmpty, "it is deleted");
    }

    [Test]
    public async Task No_secret_stands_in_a_command_line_or_in_the_log()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        fleet.Crash(2);
        await fleet.UntilSettledAsync();

        string token = fleet.Servers.Commands.Single(one => one.Command.StartsWith("nexaloak join", StringComparison.Ordinal)).Input;
        Assert.That(token, Has.Length.EqualTo(32));
        Assert.That(fleet.Servers.Commands.Select(one => one.Command), Has.None.Contains(token));
        Assert.That(fleet.EverythingCommitted, Does.Not.Contain(token).And.Not.Contain(fleet.SetUpSecret).And.Not.Contain("PRIVATE KEY"));
        Assert.That(fleet.Servers.Commands.Where(one => one.Input != token).Select(one => one.Input), Has.None.Contains(token).And.None.Contains(fleet.SetUpSecret));
    }
}
