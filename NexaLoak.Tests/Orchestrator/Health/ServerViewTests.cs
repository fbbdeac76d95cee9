using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Health.ServerFacts;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The view of a server, for every combination of its fields. Command handlers depend on these results staying the same.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ServerViewTests
{
    private const long Now = FleetBuilder.Time;
    private const ServerFacts NotUp = New | Crashed | Drained | Down | OnTrial;
    private const ServerFacts Unavailable = Crashed | Disconnected | Drained;

    private static readonly FleetData Healthy = HealthyFleet();

    private static readonly (ServerFacts Facts, ServerView View)[] All =
    [
        .. from facts in Enumerable.Range(0, 2 * (int)Restarting).Select(bits => (ServerFacts)bits)
        where !facts.HasFlag(New | Crashed) && !facts.HasFlag(NeverHeard | Disconnected)
        // A disconnected server cannot end its drain for a restart, so that drain does not count.
        select (facts.HasFlag(Disconnected) ? facts & ~Restarting : facts, Fleet(facts).FindServer("n1")!.Value),
    ];

    [TestCase(nameof(ServerView.RunsEngine), Entry)]
    [TestCase(nameof(ServerView.HasPublicAddress), BehindNat)]
    [TestCase(nameof(ServerView.IsConnected), NeverHeard | Disconnected)]
    [TestCase(nameof(ServerView.AcceptsUsers), NotUp | Banned)]
    [TestCase(nameof(ServerView.Works), NotUp | Entry)]
    [TestCase(nameof(ServerView.Serves), NotUp | Entry | Banned)]
    [TestCase(nameof(ServerView.TakesNewUsers), NotUp | Entry | Banned | Restarting)]
    [TestCase(nameof(ServerView.TakesDirectUsers), NotUp | Entry | Banned | Restarting | BehindNat)]
    [TestCase(nameof(ServerView.TakesForwardedUsers), NotUp | Entry | Restarting | BehindNat)]
    [TestCase(nameof(ServerView.CanRelay), Unavailable | BehindNat | Banned | OnTrial)]
    [TestCase(nameof(ServerView.CanBeGateway), Unavailable | BehindNat | Entry)]
    [TestCase(nameof(ServerView.CanVote), Unavailable | BehindNat | Entry)]
    [TestCase(nameof(ServerView.CanLead), NeverHeard | Disconnected | Leaving)]
    [TestCase(nameof(ServerView.IsStable), Unavailable | New | NeverHeard)]
    [TestCase(nameof(ServerView.CountsAsCapacity), Entry | Drained)]
    public void A_server_has_a_capability_unless_an_obstacle_applies(string capability, ServerFacts obstacles) =>
        AssertForAll(view => (bool)typeof(ServerView).GetProperty(capability)!.GetValue(view)!, true, (obstacles, false));

    [Test]
    public void The_condition_is_the_most_serious_fact() =>
        AssertForAll(
            view => view.Condition,
            NodeCondition.Healthy,
            (Crashed, NodeCondition.Crashed),
            (Disconnected, NodeCondition.ControlUnreachable),
            (Down, NodeCondition.ServiceDown),
            (Banned, NodeCondition.Banned),
            (New, NodeCondition.Unknown)
        );

    [Test]
    public void A_server_is_out_of_service_for_the_first_reason_that_applies() =>
        AssertForAll(
            view => view.OutOfServiceReason,
            UnassignReason.Unspecified,
            (Drained, UnassignReason.Drained),
            (Crashed, UnassignReason.Crashed),
            (Down, UnassignReason.ServiceDown),
            (Banned, UnassignReason.Banned),
            (Restarting, UnassignReason.Drained)
        );

    [Test]
    public void Only_a_server_that_should_serve_needs_a_replacement() =>
        AssertForAll(
            view => view.NeedsReplacementSince is not null,
            false,
            (Entry | Drained, false),
            (Crashed, true),
            (OnTrial, false),
            (Banned | Down, true)
        );

    [TestCase(Crashed)]
    [TestCase(Down)]
    [TestCase(Banned | Disconnected)]
    public void The_status_reports_each_replacement_that_a_limit_prevents(ServerFacts facts)
    {
        FleetData fleet = Fleet(facts);
        fleet = fleet with { Machines = fleet.Machines with { Limits = new MachineLimits(0, 1, 1, 1000) } };
        var view = new NodeView
        {
            Name = "n2",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = Now,
        };

        Assert.That(
            MachineFindings.Of(fleet, view).Select(finding => finding.Problem.Text),
            Does.Contain("No replacement for n1 can be provisioned")
        );
    }

    [TestCase(None, ExpectedResult = "n1")]
    [TestCase(Disconnected, ExpectedResult = "n2")]
    public string An_external_peer_gets_a_gateway_that_can_learn_of_it(ServerFacts facts)
    {
        FleetData fleet = Fleet(facts);
        MeshMember member = MeshMember.Unknown with { Key = ByteString.CopyFrom(new byte[32]) };
        return GuestService
            .Gate(fleet with { Mesh = fleet.Mesh with { IsOn = true, Members = fleet.Mesh.Members.Add(1, member).Add(2, member) } })
            .Name;
    }

    // The first rule that shares a fact with a server gives the expected value.
    private static void AssertForAll<T>(Func<ServerView, T> read, T otherwise, params (ServerFacts AnyOf, T Value)[] rules) =>
        Assert.That(
            from server in All
            let expected = rules.Where(rule => (rule.AnyOf & server.Facts) != None).Select(rule => rule.Value).FirstOrDefault(otherwise)
            where !Equals(read(server.View), expected)
            select server.Facts,
            Is.Empty
        );

    private static FleetData HealthyFleet()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        return log.State.View.Fleet;
    }

    private static FleetData Fleet(ServerFacts facts)
    {
        FleetNode node = Healthy.Nodes["n1"] with
        {
            Health =
                facts.HasFlag(New) ? NodeHealth.Unknown
                : facts.HasFlag(Crashed) ? NodeHealth.Crashed
                : NodeHealth.Healthy,
            Control =
                facts.HasFlag(NeverHeard) ? ControlState.Unknown
                : facts.HasFlag(Disconnected) ? ControlState.Unreachable
                : ControlState.Reachable,
            DrainedUnixMs = facts.HasFlag(Drained) ? Now : 0,
            RemovalDueUnixMs = facts.HasFlag(Leaving) ? Now : 0,
            IsEntry = facts.HasFlag(Entry),
            IsBehindNat = facts.HasFlag(BehindNat),
        };
        var ban = new Ban
        {
            Address = node.Address,
            State = BanState.Standing,
            Class = ReachClass.Dark,
            SinceUnixMs = Now,
        };
        var machine = new Machine
        {
            Id = "1",
            Name = "n1",
            Cloud = "cloud",
            Region = "de",
            Stages = [new StageTime(MachineStage.Moving, Now)],
        };
        var checks = new ServerChecks { Fault = facts.HasFlag(Down) ? new CheckFault(CheckStage.Egress, "no route") : null };
        return Healthy with
        {
            Nodes = Healthy.Nodes.SetItem("n1", node),
            Services = Healthy.Services.SetItem("n1", new ServiceVerdict { IsDown = facts.HasFlag(Down), SinceUnixMs = Now }),
            Checks = Healthy.Checks.SetItem("n1", checks),
            Bans = facts.HasFlag(Banned) ? Healthy.Bans with { Bans = Healthy.Bans.Bans.Add("n1", ban) } : Healthy.Bans,
            Machines = facts.HasFlag(OnTrial) ? Healthy.Machines.With(machine) : Healthy.Machines,
            RestartDrains = facts.HasFlag(Restarting) ? ["n1"] : [],
        };
    }
}
