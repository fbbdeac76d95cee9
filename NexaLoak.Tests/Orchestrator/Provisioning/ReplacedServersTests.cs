using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Three founders are lost and replaced, a quarter of an hour apart, and every guard still lets the fleet act.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ReplacedServersTests
{
    private FleetData _fleet = LargeFleet.Of(3);
    private long _now = FleetBuilder.Time;

    [Test]
    public void Every_ban_stands_when_the_earlier_ones_have_successors([Values] bool isProvisioned)
    {
        for (int lost = 1; lost <= 6; lost++)
        {
            Assert.That(JudgeBan($"n{lost}"), Is.Empty, $"ban {lost} is held");
            Replace($"n{lost}", isProvisioned);
        }
    }

    [Test]
    public void Every_crashed_server_leaves_DNS_when_the_earlier_ones_have_successors([Values] bool isProvisioned)
    {
        for (int lost = 1; lost <= 6; lost++)
        {
            Crash($"n{lost}");
            DomainPlan plan = PlanDns($"n{lost}", $"n{lost + 1}", $"n{lost + 2}");
            Assert.That(plan.Changes.Select(change => change.Subject.Node), Is.EqualTo([$"n{lost}"]), plan.Frozen);
            Replace($"n{lost}", isProvisioned);
        }

        Crash("n7");
        Crash("n8");
        Crash("n9");
        Assert.That(PlanDns("n7", "n8", "n9").Frozen, Does.Contain("no working address"), "the guard still works");
    }

    [Test]
    public void Servers_behind_NAT_do_not_keep_a_crashed_one_in_DNS()
    {
        for (int count = 0; count < 3; count++)
        {
            Change(Join(), node => node with { IsBehindNat = true });
        }

        Crash("n1");
        Assert.That(PlanDns("n1", "n2", "n3").Changes.Select(change => change.Subject.Node), Is.EqualTo(["n1"]));
    }

    [Test]
    public void One_new_server_replaces_one_that_was_lost_before_it_joined()
    {
        Join();
        Crash("n1");
        Crash("n2");
        Assert.That(ReplacedServers.Of(_fleet), Is.Empty);

        Replace("n2", isProvisioned: true);
        Assert.That(ReplacedServers.Of(_fleet), Is.EquivalentTo(["n2"]));
        Crash("n3");
        Join();
        Assert.That(ReplacedServers.Of(_fleet), Is.EquivalentTo(["n1", "n2"]));
    }

    [Test]
    public void A_server_that_has_recovered_counts_again_in_its_next_outage([Values] bool isProvisioned)
    {
        Crash("n1");
        Replace("n1", isProvisioned);
        Change("n1", node => node with { Health = NodeHealth.Healthy });
        Assert.That(ReplacedServers.Of(_fleet), Is.Empty);
        Crash("n1");
        Assert.That(ReplacedServers.Of(_fleet), Is.Empty);
    }

    [Test]
    public void A_replaced_server_gets_no_second_successor_when_it_is_switched_off()
    {
        JudgeBan("n1");
        Replace("n1", isProvisioned: true);
        Crash("n1");
        Assert.That(MachinePlanner.Needs(_fleet, CloudPlan.None, Later()), Is.Empty);
    }

    [Test]
    public async Task A_replaced_server_gets_no_new_address()
    {
        await using var renting = new RentingFleet();
        renting.Start();
        Replace("n1", isProvisioned: true);
        _fleet = _fleet with { Machines = _fleet.Machines with { Limits = renting.Plans.Current.Limits } };
        JudgeBan("n4");
        Assert.That(MachinePlanner.Steps(_fleet, renting.Plans.Current, _now).Select(step => step.StepMachine.Id), Is.EqualTo(["n4"]));

        Replace("n4", isProvisioned: true);
        Assert.That(MachinePlanner.Steps(_fleet, renting.Plans.Current, _now), Is.Empty);
    }

    [Test]
    public void A_country_counts_a_lost_server_or_its_successor()
    {
        Crash("n1");
        Assert.That(CountryCount.Of(_fleet, ""), Is.EqualTo(3));
        Replace("n1", isProvisioned: true);
        Assert.That(CountryCount.Of(_fleet, ""), Is.EqualTo(3));
    }

    [Test]
    public void An_upgrade_waits_for_a_crashed_server_only_until_it_is_replaced()
    {
        var rollout = new Rollout
        {
            Hash = "new",
            Version = "2",
            Architecture = "amd64",
        };
        Crash("n1");
        rollout = rollout with { BegunUnixMs = _now };
        Array.ForEach(["n2", "n3"], Upgrade);
        Assert.That(UpgradePlanner.Next(_fleet, rollout, leader: 2, _now), Is.Null);
        Upgrade(Join());
        Assert.That(UpgradePlanner.Next(_fleet, rollout, leader: 2, _now)?.Done, Is.True);

        void Upgrade(string name) => Change(name, node => node with { Profile = node.Profile with { Package = rollout.Hash } });
    }

    private long Later() => _now += 15 * TimeSpan.MillisecondsPerMinute;

    private void Change(string name, Func<FleetNode, FleetNode> change) =>
        _fleet = _fleet with { Nodes = _fleet.Nodes.SetItem(name, change(_fleet.Nodes[name])) };

    private void Crash(string name) =>
        Change(name, node => node with { Health = NodeHealth.Crashed, Control = ControlState.Unreachable, HealthSinceUnixMs = Later() });

    private string Join()
    {
        int number = _fleet.Nodes.Count + 1;
        FleetNode node = LargeFleet.Of(number).Nodes[$"n{number}"] with { RaftAddress = "10.0.0.1:7400", RegisteredUnixMs = Later() };
        _fleet = _fleet with { Nodes = _fleet.Nodes.Add(node.Name, node) };
        return node.Name;
    }

    private void Replace(string lost, bool isProvisioned)
    {
        var ordered = new StageTime(MachineStage.Ordered, Later());
        FleetNode node = _fleet.Nodes[lost];
        string name = Join();
        var machine = new Machine
        {
            Id = name,
            Name = name,
            Cloud = "one",
            Region = "a",
            Address = _fleet.Nodes[name].Address,
            Replaces = lost,
            ReplacesId = node.RaftId,
            Stages = [ordered, new StageTime(MachineStage.Serving, Later())],
        };
        _fleet = isProvisioned ? _fleet with { Machines = _fleet.Machines.With(machine) } : _fleet;
    }

    // An observer stops reaching a server, besides those that are banned already. Returns why the ban is held.
    private string JudgeBan(string name)
    {
        var origin = new CommandOrigin(1, 1, Later());
        for (int round = 0; round < 5; round++)
        {
            var report = new ReportReach
            {
                Observer = "probe",
                Source = "url",
                Network = "AS1",
                Country = "XX",
                Round = (ulong)((_now / 1_000) + round),
                ReachesSome = true,
                Sights = { _fleet.Nodes.Values.Select(Sight) },
            };
            Transition reported = CommandTable
                .Find(Command.KindOneofCase.ReportReach)!
                .Apply(_fleet, new() { ReportReach = report }, origin);
            Assert.That(reported.Reply.Reason, Is.Empty);
            _fleet = reported.Fleet;
        }

        _fleet = BanJudge
            .Judge(_fleet, new BanRules(), _now)
            .Aggregate(_fleet, (fleet, ban) => BanCommands.Judge(fleet, ban, origin).Fleet);
        return _fleet.Bans.Of(_fleet.Nodes[name])!.HeldBecause;

        ReachSight Sight(FleetNode node) =>
            new()
            {
                Node = node.Name,
                Address = node.Address,
                Reach = node.Name == name || _fleet.Bans.IsStanding(node) ? ReachClass.Dark : ReachClass.Ok,
            };
    }

    private DomainPlan PlanDns(params string[] published) =>
        DomainPlanner.Plan(
            _fleet,
            new DomainContent(
                "c1",
                60,
                [.. published.Select(name => new DomainRecord(name, _fleet.Nodes[name].Address, new("c1", name, 1), 60))]
            ),
            new PlanContext("c1", "vpn.example.com", 1, Deferred: [], _now)
        );
}
